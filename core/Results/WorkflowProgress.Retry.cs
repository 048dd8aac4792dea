using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Results;

public sealed partial record WorkflowProgress
{
    /// <summary>Where in its load the running or awaited attempt begins; zero if it starts again. Null until
    /// an attempt has failed or was handed over.</summary>
    [Field(20, Max = JobLimits.NanosecondsMax)]
    public Duration? RetriedFrom { get; init; }
}
