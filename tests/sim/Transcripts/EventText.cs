using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>Events for operators as text; null for those that repeat a message or a decision.</summary>
internal sealed class EventText(JobNames names)
{
    public string? Of(TelemetryEvent told) => told switch
    {
        TelemetryEvent.JobRefused refused => $"refused {refused.Name}",
        TelemetryEvent.JobEnded ended => $"{names.Of(ended.Job)} {Words.Of(ended.State)}: {ended.Reason}",
        TelemetryEvent.JobRouted routed =>
            $"{routed.Name} is {Words.Of(routed.Outcome)}: {Words.Of(routed.Reason)}"
            + (routed.Spilled.Count > 0 ? $", {string.Join(", ", routed.Spilled)} is full" : ""),
        TelemetryEvent.SlotSpilled spilled => $"{names.Of(spilled.Slot)} spills from {spilled.Datacenter}",
        TelemetryEvent.RetryBudgetExhausted exhausted =>
            $"no retry for {names.Of(exhausted.Attempt)}: {exhausted.Reason}",
        TelemetryEvent.BestEffortCompleted done =>
            $"{done.Completed} of {done.Targets} datacenters completed: {Words.Of(done.Reason)}",
        TelemetryEvent.LateResult late =>
            $"{late.Datacenter} is late: {names.Of(late.Slot)} {Words.Of(late.State)}",
        TelemetryEvent.WorkerJoined joined => $"{joined.Worker} joined with {joined.Cores} cores",
        TelemetryEvent.WorkerLost lost => $"{lost.Worker} is lost: {lost.Reason}",
        TelemetryEvent.LeaseExpired expired => $"lease expired, {expired.WorkloadsStopped} workloads stopped",
        TelemetryEvent.GroupLed led => led.IsLed ? $"leads in view {led.View}" : "leads no more",
        TelemetryEvent.MemberDied died => $"{died.Member} does not answer",
        TelemetryEvent.KeysEvicted => "too many keys",
        TelemetryEvent.GuardLevelChanged changed =>
            $"{names.Of(changed.Attempt)} {Words.Of(changed.Dimension)}: "
            + $"{Words.Of(changed.From)} -> {Words.Of(changed.To)}",
        TelemetryEvent.DrainChanged drain => drain.IsDraining ? "drains" : "no longer drains",
        TelemetryEvent.WorkerOverBudget over => over.Reason ?? "takes work again",
        _ => null,
    };
}
