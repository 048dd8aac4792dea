using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>The time and the outbox of one step.</summary>
/// <remarks>Messages sent here depend only on committed entries, so they need not wait for the
/// disk.</remarks>
public readonly record struct Turn(Instant Now, Outbox<NodeEffect> Outbox)
{
    public void Send(NodeId to, Message message) =>
        Outbox.Emit(new NodeEffect.Send(to, message, Barrier.None));

    public void Tell(TelemetryEvent telemetry) => Outbox.Emit(new NodeEffect.Emit(telemetry));

    public void Answer(Caller caller, ClientResponse response)
    {
        if (caller.IsLocal) Outbox.Emit(new NodeEffect.Reply(caller.Id, response, Barrier.None));
        else Send(caller.From, new Message.ClientAnswer(caller.Id, response));
    }

    /// <summary>Refuses a message and reports that.</summary>
    public NodeVerdict Ignore(NodeId from, Message message, NodeVerdict verdict)
    {
        Tell(new TelemetryEvent.Ignored(from, message.GetType().Name, verdict.ToString()));
        return verdict;
    }
}
