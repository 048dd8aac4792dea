using System.Globalization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster.Values;
using Barrier = Hyperscale.Det.Nodes.Barrier;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>Writes steps for a trace: their inputs, verdicts and effects.</summary>
internal static class TraceText
{
    private const int LineMax = 2000;

    /// <param name="cause">The event of the world; null if it has none.</param>
    public static string Of(SeenStep step, object? cause)
    {
        if (step.Input is not NodeInput input) return OfMachine(step);
        var indent = $"{"",28} {step.Node,-16} {"",-12}";
        return string.Concat(
        [
            Line($"step {step.Number,-8} {Time(step.At)} {step.Node,-16} {step.Verdict,-12} <- "
                + Describe(input) + (cause is null ? "" : $"   [{cause}]")),
            .. step.Inner.Select(one => Line($"{indent} .. {DescribeInner(one.Effect)}", one)),
            .. step.Effects.Select(one => Line($"{indent} -> {Describe((NodeEffect)one.Effect)}", one)),
        ]);
    }

    public static string OfNote(Instant at, string note) => Line($"{"",13} {Time(at)} -- {note}");

    private static string OfMachine(SeenStep step) => string.Concat(
    [
        Line($"    step {step.Number}: {step.At} {step.Node} ({step.Machine.GetType().Name}): "
            + $"{step.Input}: {step.Verdict}"),
        .. step.Inner.Concat(step.Effects).Select(one => Line($"        {one.Line}: {one.Effect}")),
    ]);

    // The node's own effects repeat what replicas and members send.
    private static string DescribeInner(object effect) =>
        StepItem.OfInner(effect) is { Topic: Topic.Jobs, Kind: var kind }
            ? $"{kind.Split('.')[0]}.{TextOf(effect)}"
            : StepItem.OfInner(effect).Kind;

    private static string Time(Instant at) =>
        string.Create(CultureInfo.InvariantCulture, $"{at.Nanoseconds / 1_000_000_000m,14:F6}");

    private static string Describe(NodeInput input) => input switch
    {
        NodeInput.Received received => $"from {received.From}: {Describe(received.Message)}",
        NodeInput.Started started =>
            $"Started boot {started.Boot}, {started.Recovered.Records.Count} records after "
            + $"{started.Recovered.SnapshotLsn}",
        NodeInput.Tick => "Tick",
        NodeInput.Durable durable => $"Durable {durable.Lsn}",
        NodeInput.SnapshotDurable durable => $"SnapshotDurable {durable.Lsn}",
        NodeInput.WorkloadReported reported => $"WorkloadReported {reported.Attempt} {Of(reported.Stats)}",
        NodeInput.WorkloadExited exited =>
            $"WorkloadExited {exited.Attempt} code {exited.ExitCode} {Of(exited.Stats)} {exited.Fault}",
        NodeInput.ClientRequested requested =>
            $"request {requested.RequestId}: {Describe(requested.Request)}",
        NodeInput.PeerLost lost => $"PeerLost {lost.Peer}",
        NodeInput.SendFailed failed => $"SendFailed {failed.Peer}: {Describe(failed.Message)}",
        _ => input.GetType().Name,
    };

    private static string Describe(NodeEffect effect) => effect switch
    {
        NodeEffect.Send send =>
            $"to {send.To}{When(send.Barrier)}: {Describe(send.Message)}",
        NodeEffect.SendDatagram datagram => $"datagram to {datagram.To}: {Describe(datagram.Message)}",
        NodeEffect.Append append => $"Append {append.Record.Payload.Length} bytes",
        NodeEffect.Snapshot snapshot => $"Snapshot at {snapshot.Lsn}, {snapshot.State.Length} bytes",
        NodeEffect.Reply reply => $"Reply {reply.RequestId}: {Describe(reply.Response)}",
        NodeEffect.StartWorkload start => $"StartWorkload {start.Attempt}",
        NodeEffect.Emit emit => $"Emit {TextOf(emit.Event)}",
        _ => TextOf(effect),
    };

    private static string Describe(Message message) => message switch
    {
        Message.ClientCall call => $"ClientCall {call.CallId} hop {call.Hops}: {Describe(call.Request)}",
        Message.ClientAnswer answer => $"ClientAnswer {answer.CallId}: {Describe(answer.Response)}",
        Message.ReserveSlot reserve => $"ReserveSlot {reserve.Slot} fence {reserve.Fence}",
        Message.SlotFinished finished =>
            $"SlotFinished {finished.Slot} {finished.Outcome.State} ({finished.Outcome.Reason})",
        Message.SlotProgressed progressed =>
            $"SlotProgressed {progressed.Slot} revision {progressed.Revision}",
        Message.StartAttempt start => $"StartAttempt {start.Attempt} fence {start.Fence} boot {start.Boot}",
        Message.WorkerHeartbeat beat =>
            $"WorkerHeartbeat {beat.Sequence} boot {beat.Boot} cores {beat.Cores}: "
            + string.Join(' ', beat.Attempts.Select(one => $"{one.Attempt}{(one.IsFinished ? "!" : "")}")),
        Message.AttemptProgressed progressed =>
            $"AttemptProgressed {progressed.Attempt} {Of(progressed.Stats)}",
        Message.AttemptFinished finished =>
            $"AttemptFinished {finished.Attempt} {finished.Outcome.State} ({finished.Outcome.Reason}) "
            + Of(finished.Outcome.Stats),
        _ => TextOf(message),
    };

    private static string Describe(ClientRequest request) =>
        request is ClientRequest.SubmitJob submit ? $"SubmitJob {submit.Spec.Name}" : TextOf(request);

    private static string Describe(ClientResponse response) => response switch
    {
        ClientResponse.Status status => $"Status {Of(status.Job)}",
        ClientResponse.CancelAccepted cancelled => $"CancelAccepted {Of(cancelled.Job)}",
        ClientResponse.Jobs jobs => $"Jobs {jobs.List.Count}, {jobs.Missing.Count} gates missing",
        _ => TextOf(response),
    };

    private static string TextOf(object value) => RecordText.Of(value, LineMax);

    private static string When(Barrier barrier) => barrier == Barrier.Durable ? " once durable" : "";

    private static string Of(JobStatus job) =>
        $"{job.Id} {job.State} ({job.Reason}) revision {job.Revision} "
        + string.Join(' ', job.Slots.Select(slot => $"{slot.Slot}:{slot.Datacenter}:{slot.Phase}"));

    private static string Of(AttemptStats stats) => $"{stats.Requests} requests, {stats.Errors} errors";

    private static string Line(string line, Emitted emitted = default) =>
        (line.Length <= LineMax ? line : string.Concat(line.AsSpan(0, LineMax), "..."))
        + (emitted.Line is null ? "\n" : $"   at {emitted.Line}\n");
}
