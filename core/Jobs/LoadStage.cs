using Hyperscale.Det.Kernel;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>The load goes evenly from the last level to this one.</summary>
/// <param name="Duration">Zero for a jump.</param>
/// <param name="Level">Virtual users, or requests in 1000 seconds.</param>
[Encoded]
public readonly partial record struct LoadStage(
    [Field(1, Max = JobLimits.NanosecondsMax)] Duration Duration,
    [Field(2, Max = RequestRate.ThousandthsMax)] long Level);
