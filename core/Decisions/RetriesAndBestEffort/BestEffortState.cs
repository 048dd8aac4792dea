using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>The outcome of a slot, as far as completion depends on it.</summary>
public enum TargetOutcome : byte
{
    /// <summary>No result yet.</summary>
    Open,

    Completed,

    /// <summary>Reported, but not completed.</summary>
    Failed,
}

/// <summary>The data that decides whether a job is complete.</summary>
/// <param name="Enabled">Whether some datacenters are enough.</param>
/// <param name="MinDcs">How many slots must complete; all of them without best effort.</param>
/// <param name="WaitForAll">Whether to wait for the rest until the deadline.</param>
/// <param name="Targets">By slot. A slot keeps its place if it moves to another datacenter.</param>
public sealed record BestEffortState(
    JobId Job,
    bool Enabled,
    int MinDcs,
    bool WaitForAll,
    IReadOnlyList<TargetOutcome> Targets)
{
    public int Completed => Targets.Count(target => target == TargetOutcome.Completed);

    public int Failed => Targets.Count(target => target == TargetOutcome.Failed);

    /// <summary>The slots without an outcome, ascending.</summary>
    public IReadOnlyList<int> Open =>
        [.. Enumerable.Range(0, Targets.Count).Where(slot => Targets[slot] == TargetOutcome.Open)];
}

/// <summary>What happens to results that arrive after the job's end.</summary>
public enum LateResultPolicy : byte
{
    /// <summary>Logged and counted, but not merged.</summary>
    LogOnly,

    /// <summary>Merged into the result. The job's final state stays.</summary>
    UpdateResult,
}
