using System.Runtime.CompilerServices;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>The time and the outbox of one step.</summary>
/// <remarks>Messages sent here depend only on committed entries, so they need not wait for the
/// disk.</remarks>
public readonly record struct Turn(Instant Now, Outbox<NodeEffect> Outbox)
{
    public void Send(
        NodeId to, Message message, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Outbox.Emit(new NodeEffect.Send(to, message, Barrier.None), file, line);

    public void Tell(
        TelemetryEvent telemetry, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        Outbox.Emit(new NodeEffect.Emit(telemetry), file, line);

    public void Answer(
        Caller caller, ClientResponse response,
        [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        if (caller.IsKeyless) response = DrawnKeys.Hide(response);
        if (caller.IsLocal) Outbox.Emit(new NodeEffect.Reply(caller.Id, response, Barrier.None), file, line);
        else Send(caller.From, new Message.ClientAnswer(caller.Id, response), file, line);
    }

    /// <summary>Refuses a message and reports that.</summary>
    public NodeVerdict Ignore(
        NodeId from, Message message, NodeVerdict verdict,
        [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        Tell(new TelemetryEvent.Ignored(from, message.GetType().Name, verdict.ToString()), file, line);
        return verdict;
    }
}
