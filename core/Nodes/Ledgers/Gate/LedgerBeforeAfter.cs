using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>What the ledger knows about a job's <c>before</c> and <c>after</c> steps.</summary>
/// <param name="Before">Null if the job has no such steps, like <paramref name="After"/>.</param>
[Encoded]
public sealed partial record LedgerBeforeAfter(
    [Field(1)] BeforeAfterStatus? Before, [Field(2)] BeforeAfterStatus? After)
{
    /// <summary>The job that runs the steps now.</summary>
    [Field(3)]
    public JobId? Child { get; init; }

    /// <summary>What <c>before</c> has extracted; empty again after the job's end.</summary>
    [Field(4, CountMax = JobLimits.VariablesMax)]
    public IReadOnlyList<GivenValue> Given { get; init; } = [];

    /// <summary>Whether there is something to clean up: <c>before</c> has succeeded, or load has
    /// started.</summary>
    [Field(5)]
    public bool HasBegun { get; init; }

    /// <summary>How the job will end once <c>after</c> is over; null while its load runs, and if it was
    /// cancelled.</summary>
    [Field(6)]
    public LoadVerdict? Verdict { get; init; }

    internal static LedgerBeforeAfter? Of(JobSpec spec) => spec is { Before: null, After: null }
        ? null
        : new LedgerBeforeAfter(
            spec.Before is null ? null : BeforeAfterStatus.Waiting,
            spec.After is null ? null : BeforeAfterStatus.Waiting);

    /// <summary>The same with a new status of the steps whose turn it is.</summary>
    internal LedgerBeforeAfter With(BeforeAfterStatus status, JobId? child) => Before is { IsOpen: true }
        ? this with { Before = status, Child = child }
        : this with { After = status, Child = child };
}

/// <summary>How the load of a job has ended.</summary>
/// <param name="Unreported">The slots that had no outcome then. A later one changes no verdict.</param>
[Encoded]
public sealed partial record LoadVerdict(
    [Field(1)] JobState State,
    [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason,
    [Field(3, CountMax = JobLimits.DatacentersMax, Max = JobLimits.DatacentersMax - 1)]
    IReadOnlyList<int> Unreported);
