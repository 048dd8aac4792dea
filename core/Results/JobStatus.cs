using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results;

/// <summary>A job with its newest progress.</summary>
/// <param name="Revision">Changes whenever something visible changes. Compare only for equality.</param>
/// <param name="Reason">Why the job is in this state, as text.</param>
public sealed record JobStatus(
    JobId Id,
    JobSpec Spec,
    JobState State,
    string Reason,
    long Revision,
    WallTime Submitted,
    WallTime? Ended,
    IReadOnlyList<SlotStatus> Slots)
{
    /// <summary>When its state last changed.</summary>
    public WallTime Since { get; init; }

    /// <summary>Its latencies in each datacenter, as text; empty if unknown.</summary>
    public IReadOnlyList<string> Slo { get; init; } = [];

    /// <summary>Whether it was ended early because a threshold could no longer hold.</summary>
    public bool IsAborted { get; init; }

    public bool IsTerminal => State is JobState.Completed or JobState.Failed or JobState.Cancelled;
}

public enum SlotPhase : byte { Unassigned, Reserving, Starting, Queued, Running, Reported }

/// <summary>A slot of a job. <paramref name="Workflows"/> has the newest numbers, which are final once
/// <paramref name="Phase"/> is <see cref="SlotPhase.Reported"/>.</summary>
public sealed record SlotStatus(
    int Slot,
    string Datacenter,
    SlotPhase Phase,
    string Reason,
    SlotOutcome? Outcome,
    IReadOnlyList<WorkflowProgress> Workflows)
{
    /// <summary>What the slot waits for; null at its end, or if its workflows run or wait by
    /// themselves.</summary>
    public Wait? Wait { get; init; }

    /// <summary>The same with changed numbers.</summary>
    internal SlotStatus WithStats(Func<RunStats, RunStats> change) => this with
    {
        Outcome = Outcome?.WithStats(change),
        Workflows = [.. Workflows.Select(progress => progress with { Stats = change(progress.Stats) })],
    };
}

public enum WorkflowPhase : byte
{
    /// <summary>Waits for other workflows or for its slot's start.</summary>
    Waiting,

    /// <summary>Waits for a free core, or has one and waits for a gate's confirmation.</summary>
    Queued,

    Running,

    Ended,

    /// <summary>The last attempt failed; another one will follow.</summary>
    Retrying,
}

/// <summary>The newest numbers of a workflow in a slot.</summary>
public sealed record WorkflowProgress(int Workflow, WorkflowPhase Phase, string Worker, RunStats Stats)
{
    /// <summary>The attempt of these numbers, from 1; 0 before the first.</summary>
    public int Attempt { get; init; }

    /// <summary>When that attempt started; null before the first.</summary>
    public WallTime? Started { get; init; }

    /// <summary>What it waits for or why it failed, as text; else empty.</summary>
    public string Reason { get; init; } = "";

    /// <summary>What it waits for; null while it runs or after its end.</summary>
    public Wait? Wait { get; init; }

    /// <summary>Retries that the datacenter's ledger granted.</summary>
    public int RetriesGranted { get; init; }

    /// <summary>Why each retry was granted, from attempt 2 on.</summary>
    public IReadOnlyList<string> RetryCauses { get; init; } = [];
}

/// <summary>What slots and workflows wait for.</summary>
public enum WaitReason : byte
{
    /// <summary>A slot waits for a datacenter that takes it.</summary>
    Datacenter,

    /// <summary>A slot waits for its datacenter to reserve cores.</summary>
    Reservation,

    /// <summary>A slot waits for its datacenter to start it.</summary>
    Start,

    /// <summary>A cancelled slot waits for its datacenter to stop.</summary>
    Stop,

    /// <summary>A workflow waits for others that it depends on.</summary>
    Dependencies,

    /// <summary>A workflow waits for free cores.</summary>
    Cores,

    /// <summary>A failed workflow waits for its backoff.</summary>
    Backoff,

    /// <summary>A workflow waits for a retry from the job's budget.</summary>
    RetryBudget,

    /// <summary>A running slot waits for its silent datacenter, or a workflow waits for a gate to confirm its
    /// slot.</summary>
    Contact,
}

/// <param name="Until">When the wait should end; null if unknown.</param>
public sealed record Wait(WaitReason For, WallTime Since, WallTime? Until = null);

/// <summary>A job in a list of jobs.</summary>
public sealed record JobSummary(JobId Id, string Name, JobState State, string Reason, WallTime Submitted)
{
    /// <summary>Null while the job runs, and if an older release listed or archived it.</summary>
    public JobEnding? Ending { get; init; }

    public bool IsTerminal => State is JobState.Completed or JobState.Failed or JobState.Cancelled;
}
