using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

public enum BeforeAfterState : byte { Waiting, Running, Completed, Failed, Skipped }

/// <summary>How far a job's <c>before</c> or <c>after</c> steps have come. It has none of their
/// values.</summary>
/// <param name="Reason">What they wait for, why they failed or why they did not run; else empty.</param>
[Encoded]
public sealed partial record BeforeAfterStatus(
    [Field(1)] BeforeAfterState State,
    [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason)
{
    public static readonly BeforeAfterStatus Waiting = new(BeforeAfterState.Waiting, "");

    /// <summary>Null while no datacenter has them.</summary>
    [Field(3, Max = JobLimits.NameLengthMax)]
    public string? Datacenter { get; init; }

    /// <summary>The worker of the last attempt; null before their end, and if no worker got them.</summary>
    [Field(4, Max = JobLimits.NameLengthMax)]
    public string? Worker { get; init; }

    /// <summary>More than one only after a lost attempt.</summary>
    [Field(5, Max = JobLimits.AttemptMax)]
    public int Attempts { get; init; }

    /// <summary>The numbers of all attempts; null before their end, and if no worker got them.</summary>
    [Field(6)]
    public AttemptStats? Stats { get; init; }

    public bool IsOpen => State is BeforeAfterState.Waiting or BeforeAfterState.Running;
}
