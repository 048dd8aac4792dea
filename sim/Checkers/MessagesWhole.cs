using System.Runtime.InteropServices;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A message that is read from its bytes equals the one that was sent, in every field.</summary>
/// <remarks>Most fields are hints or evidence, so no other rule notices their loss.</remarks>
public sealed class MessagesWhole() : Checker("messages-whole", CheckerViews.Sent)
{
    private readonly Dictionary<(Type, object?), long> _counts = [];
    private readonly FieldWriter _writer = new();

    public override bool IsThinnedOut => !ChecksCopies;

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (!ChecksCopies) return;
        var kind = (message.GetType(), KindOf(message));
        var count = ++CollectionsMarshal.GetValueRefOrAddDefault(_counts, kind, out _);
        // Comparing is slow, so it gets rarer for each kind.
        if (!long.IsPow2(count) || long.Log2(count) % 2 == 1) return;
        _writer.Clear();
        MessageCodec.Encode(message, _writer);
        var isRead = MessageCodec.TryDecode(_writer.Written, out var read, out var fault);
        Require(isRead, $"{host.Id} sends a {message.GetType().Name} that cannot be read: {fault}");
        var difference = StateDifference.Of(message, read);
        Require(difference is null, $"the bytes of {host.Id} change {message.GetType().Name}{difference}");
    }

    private static object? KindOf(Message message) => message switch
    {
        Message.Replication batch => batch.Messages[^1].Message.GetType(),
        Message.Membership membership => membership.Told.GetType(),
        // Each job has other fields.
        Message.ClientCall { Request: ClientRequest.SubmitJob job } => job.Spec,
        Message.ClientCall call => call.Request.GetType(),
        Message.ClientAnswer answer => answer.Response.GetType(),
        Message.AttemptFinished finished => finished.Outcome.State,
        _ => null,
    };
}
