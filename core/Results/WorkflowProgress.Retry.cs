using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

public sealed partial record WorkflowProgress
{
    /// <summary>Where in its load the running or awaited attempt begins; zero if it starts again. Null until
    /// an attempt has failed or was handed over.</summary>
    [Field(20, Max = JobLimits.NanosecondsMax)]
    public Duration? RetriedFrom { get; init; }

    /// <summary>For how long it may have made load that its numbers lack; only if its part may move.
    /// </summary>
    [Field(21, Max = JobLimits.NanosecondsMax, IsClipped = true)]
    public Duration Unknown { get; init; }

    /// <summary>Whether it has ended because it was lost, in a part that may move.</summary>
    [Field(22)]
    public bool IsLost { get; init; }

    /// <summary>Whether its last attempt has completed; null before its end, and from older managers.
    /// </summary>
    [Field(23)]
    public bool? HasCompleted { get; init; }
}
