using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes;

/// <summary>Events for operators. Each becomes a log line and updates a metric.</summary>
public abstract record TelemetryEvent
{
    private TelemetryEvent() { }

    public sealed record JobAccepted(JobId Job, string Name) : TelemetryEvent;

    public sealed record JobRefused(string Name, string Reason) : TelemetryEvent;

    public sealed record JobEnded(JobId Job, JobState State, string Reason) : TelemetryEvent;

    public sealed record SlotAssigned(SlotKey Slot, string Datacenter) : TelemetryEvent;

    /// <summary>A new job's datacenters were chosen.</summary>
    /// <param name="Datacenters">In order.</param>
    /// <param name="Spilled">Datacenters that were skipped because they had no free cores.</param>
    public sealed record JobRouted(
        string Name,
        RoutingOutcome Outcome,
        RoutingReason Reason,
        IReadOnlyList<string> Datacenters,
        IReadOnlyList<string> Spilled) : TelemetryEvent;

    /// <summary>A slot that waited for cores has left this datacenter for one that has them.</summary>
    public sealed record SlotSpilled(SlotKey Slot, string Datacenter) : TelemetryEvent;

    /// <summary>A result showed how much time a datacenter adds.</summary>
    /// <param name="ObservedMs">Mean so far, in milliseconds.</param>
    /// <param name="BlendedMs">Combined with the predicted round trip.</param>
    /// <param name="Confidence">Weight of the observations, 0 to 1.</param>
    public sealed record LatencyObserved(
        string Datacenter, double ObservedMs, double BlendedMs, double Confidence, long Samples)
        : TelemetryEvent;

    /// <summary>The observations of a datacenter are too old to use.</summary>
    public sealed record ObservationsDecayed(string Datacenter) : TelemetryEvent;

    /// <summary>A target has got its first finding in a datacenter, or lost its last.</summary>
    public sealed record TargetJudged(string Datacenter, string Target, bool IsSlow) : TelemetryEvent;

    /// <summary>Latencies of an attempt are ignored, because the manager keeps those of too many
    /// requests.</summary>
    public sealed record LatenciesDropped(AttemptKey Attempt) : TelemetryEvent;

    public sealed record SlotRefused(SlotKey Slot, string Datacenter, string Reason) : TelemetryEvent;

    public sealed record SlotEnded(SlotKey Slot, string Datacenter, SlotState State) : TelemetryEvent;

    public sealed record AttemptStarted(AttemptKey Attempt, NodeId Worker) : TelemetryEvent;

    public sealed record AttemptEnded(AttemptKey Attempt, NodeId Worker, AttemptState State, string Reason)
        : TelemetryEvent;

    /// <summary>The job's retry budget granted another attempt.</summary>
    /// <param name="Cause">Why the last attempt failed.</param>
    /// <param name="Left">Remaining retries of the job, as far as the datacenter knows.</param>
    public sealed record RetryGranted(AttemptKey Attempt, string Cause, int Left) : TelemetryEvent;

    /// <summary>A workflow failed because no retry is left.</summary>
    /// <param name="Attempt">The attempt that was denied.</param>
    public sealed record RetryBudgetExhausted(AttemptKey Attempt, string Reason) : TelemetryEvent;

    /// <summary>A best-effort job is complete.</summary>
    /// <param name="Completed">Datacenters that completed, of <paramref name="Targets"/>.</param>
    public sealed record BestEffortCompleted(
        JobId Job, CompletionReason Reason, bool IsSuccess, int Completed, int Targets) : TelemetryEvent;

    /// <summary>A datacenter reported after its job had ended.</summary>
    public sealed record LateResult(SlotKey Slot, string Datacenter, SlotState State, bool IsMerged)
        : TelemetryEvent;

    public sealed record WorkerJoined(NodeId Worker, BootId Boot, int Cores) : TelemetryEvent;

    public sealed record WorkerLost(NodeId Worker, string Reason) : TelemetryEvent;

    public sealed record LeaseExpired(NodeId Worker, int WorkloadsStopped) : TelemetryEvent;

    /// <summary>A message or request was refused. Has the name of the verdict.</summary>
    public sealed record Ignored(NodeId From, string Message, string Verdict) : TelemetryEvent;

    /// <summary>The node started or stopped leading a ledger group.</summary>
    public sealed record GroupLed(int Group, long View, bool IsLed) : TelemetryEvent;

    /// <summary>A configured member was heard for the first time, or after a restart.</summary>
    public sealed record MemberJoined(NodeId Member, BootId Boot) : TelemetryEvent;

    /// <summary>A member did not answer anyone.</summary>
    public sealed record MemberSuspected(NodeId Member) : TelemetryEvent;

    /// <summary>A suspected member did not answer in time.</summary>
    public sealed record MemberDied(NodeId Member) : TelemetryEvent;

    /// <summary>A suspected or dead member is alive and did not restart.</summary>
    public sealed record MemberReturned(NodeId Member) : TelemetryEvent;

    /// <summary>Round trip of a datagram to a member.</summary>
    public sealed record MemberAnswered(NodeId Member, Duration Rtt) : TelemetryEvent;

    /// <summary>A submission repeated an earlier key. Has the name of the answer.</summary>
    public sealed record SubmissionRepeated(string Answer) : TelemetryEvent;

    /// <summary>Too many keys: some were dropped before their time.</summary>
    /// <param name="Evicted">Keys that lost their answer and count as expired.</param>
    /// <param name="Forgotten">Expired keys that were forgotten. A late repeat could create a second
    /// job.</param>
    public sealed record KeysEvicted(int Group, long Evicted, long Forgotten) : TelemetryEvent;

    /// <summary>This gate's copy of a file of ended jobs is damaged, or cannot be written.</summary>
    public sealed record ArchiveFileFailed(string File, string Fault) : TelemetryEvent;

    /// <summary>This gate lacks files of ended jobs, and asks the other gates for them.</summary>
    public sealed record ArchiveIncomplete(int Group, int Files, string First) : TelemetryEvent;

    /// <summary>This gate has all its files of ended jobs again.</summary>
    public sealed record ArchiveRepaired : TelemetryEvent;

    /// <summary>Ended jobs were deleted because their retention is over.</summary>
    public sealed record JobsExpiredByAge(int Group, int Jobs, Duration Retention) : TelemetryEvent;

    /// <summary>Ended jobs were deleted because the gate's files exceed their limit.</summary>
    public sealed record JobsExpiredBySize(int Group, int Jobs) : TelemetryEvent;

    /// <summary>This gate compared its files of ended jobs with its ledger.</summary>
    /// <param name="Bytes">Of all files that it should have.</param>
    public sealed record ArchiveMeasured(long Bytes, int FilesMissing) : TelemetryEvent;

    /// <summary>An ended job fits into no file, so it is deleted when the next job of its group
    /// ends.</summary>
    public sealed record ResultTooLarge(JobId Job, long Bytes, long BytesMax) : TelemetryEvent;

    /// <summary>The ledgers are too large for a snapshot, so the log grows.</summary>
    public sealed record SnapshotTooLarge(long StateBytes, long BytesMax) : TelemetryEvent;

    /// <summary>The node's disk has stopped confirming records, or goes on.</summary>
    public sealed record DiskHangChanged(bool Hangs) : TelemetryEvent;

    /// <inheritdoc cref="Protocol.NodeReport.NeedsRepair"/>
    public sealed record RepairNeeded(string Advice) : TelemetryEvent;

    /// <summary>The node was made anew, and the others knew an earlier one. It fetches their data.</summary>
    public sealed record LossNoticed : TelemetryEvent;

    /// <summary>A guard's level changed for one resource.</summary>
    public sealed record GuardLevelChanged(
        AttemptKey Attempt, GuardDimension Dimension, GuardLevel From, GuardLevel To, ResourceMetrics Metrics)
        : TelemetryEvent;

    /// <summary>A guard throttled its workload, or removed the throttle.</summary>
    public sealed record WorkloadThrottled(AttemptKey Attempt, ThrottleOrder? Order) : TelemetryEvent;

    /// <summary>A guard stopped a load generator from starting more users, or let it continue.</summary>
    public sealed record RampHeld(AttemptKey Attempt, bool IsHeld) : TelemetryEvent;

    /// <summary>A guard killed its workload.</summary>
    public sealed record ResourceKilled(AttemptKey Attempt, string Workflow, ResourceKill Kill)
        : TelemetryEvent;

    /// <summary>A worker's resource use, after every measurement.</summary>
    /// <param name="Processes">Number of processes of all its workloads.</param>
    /// <param name="Enforcer">How the host throttles workloads; empty if unknown.</param>
    public sealed record ResourcesReported(WorkerResourceReport Report, int Processes, string Enforcer)
        : TelemetryEvent;

    /// <summary>A worker takes no new work for this reason; without a reason, it takes work again.</summary>
    public sealed record WorkerOverBudget(string? Reason) : TelemetryEvent;

    /// <summary>The node drains: it gets no new work; or it takes work again.</summary>
    public sealed record DrainChanged(bool IsDraining) : TelemetryEvent;

    /// <summary>A datacenter's workers came under high pressure, or recovered.</summary>
    public sealed record DatacenterPressed(
        string Datacenter, bool IsPressed, double CpuPressure, double MemoryPressure) : TelemetryEvent;

    /// <summary>A member's process or machine came under high pressure, or recovered.</summary>
    public sealed record MemberPressed(
        NodeId Member, bool IsPressed, int CpuPermille, int MemoryPermille) : TelemetryEvent;

    public sealed record Recovered(long SnapshotLsn, int Records) : TelemetryEvent;
}
