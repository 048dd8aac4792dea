using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>Inputs and effects of nodes as text.</summary>
internal sealed class StepText(JobNames names)
{
    private readonly MessageText _messages = new(names);
    private readonly ClientText _clients = new(names);
    private readonly EventText _events = new(names);
    private readonly LogText _log = new(names);

    /// <summary>An input as text; null if it matters only when the node does something.</summary>
    public string? Of(NodeInput input) => input switch
    {
        NodeInput.Received received => After(received.From, _messages.Of(received.Message)),
        NodeInput.ClientRequested requested => After("user", _clients.Of(requested.Request)),
        NodeInput.Started { Recovered.LastLsn: 0 } => "starts",
        NodeInput.Started started => $"starts, with {started.Recovered.Records.Count} records in its log",
        NodeInput.WorkloadExited exited => exited.Fault is { } fault
            ? $"{names.Of(exited.Attempt)} did not start: {fault}"
            : $"{names.Of(exited.Attempt)} ended with exit code {exited.ExitCode}",
        NodeInput.DiskSpaceChanged disk => disk.IsFull ? "its disk is full" : "its disk has room again",
        _ => null,
    };

    /// <summary>An input that is left out by itself, as the cause of something.</summary>
    public static string Hidden(NodeInput input) => input switch
    {
        NodeInput.Tick => "time passed",
        NodeInput.Durable => "its log is on disk",
        NodeInput.PeerLost lost => $"lost the connection to {lost.Peer}",
        NodeInput.SendFailed failed => $"cannot reach {failed.Peer}",
        NodeInput.ResourcesSampled => "measured its workloads",
        NodeInput.Received { Message: Message.Replication told } received =>
            told.Messages.Any(message => message.Message is VsrMessage.PrepareOk)
                ? $"{received.From}: the log is on my disk too"
                : $"{received.From}: replication",
        NodeInput.Received received => $"{received.From}: {Words.Of(received.Message)}",
        _ => Words.Of(input),
    };

    /// <summary>What a node does, without what is left out.</summary>
    public IEnumerable<string> Of(INode node, Outbox<NodeEffect> effects)
    {
        foreach (var effect in effects.Effects)
        {
            if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobAccepted job })
                names.Add(job.Job, job.Name);
            if (effect is NodeEffect.Append append)
            {
                foreach (var decision in _log.Of(node, append)) yield return $"log: {decision}";
            }
            else if (Of(effect) is { } text)
            {
                yield return text;
            }
        }
    }

    private string? Of(NodeEffect effect) => effect switch
    {
        NodeEffect.Send send => After(send.To, _messages.Of(send.Message)),
        NodeEffect.Reply reply => After("user", _clients.Of(reply.Response)),
        NodeEffect.StartWorkload start => $"run {names.Of(start.Attempt)}",
        NodeEffect.StopWorkload stop =>
            $"{(stop.Signal == WorkloadSignal.Kill ? "SIGKILL" : "SIGTERM")} to {names.Of(stop.Attempt)}",
        NodeEffect.ThrottleWorkload { Order: { } order } throttle =>
            $"throttle {names.Of(throttle.Attempt)} to {order.CpuPercent}% of a core",
        NodeEffect.ThrottleWorkload throttle => $"throttle {names.Of(throttle.Attempt)} no more",
        NodeEffect.HoldRamp hold =>
            $"{(hold.IsHeld ? "no new" : "new")} virtual users for {names.Of(hold.Attempt)}",
        NodeEffect.Emit emit when _events.Of(emit.Event) is { } text => $"event: {text}",
        _ => null,
    };

    private static string? After(object who, string? text) => text is null ? null : $"{who}: {text}";
}
