using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>What a list of jobs says about the result of an ended job. Its report says the same.</summary>
[Encoded]
public sealed partial record JobEnding(
    [Field(1, Max = byte.MaxValue)] JobConclusion Conclusion,
    [Field(2)] long Requests,
    [Field(3)] long Errors)
{
    /// <summary>Whether it has no requests only because none were reported.</summary>
    [Field(4)]
    public bool IsUnknown { get; init; }

    /// <summary>Null without latencies.</summary>
    [Field(5)]
    public Duration? P95 { get; init; }

    /// <summary>The first threshold that it crossed; null if there is none.</summary>
    [Field(6, Max = JobLimits.NameLengthMax, IsClipped = true)]
    public string? Crossed { get; init; }

    private JobEnding? AfterRead(ref FieldReader reader)
    {
        if (Errors > Requests)
            reader.Fail($"errors is {Errors}; at most the {Requests} requests are allowed");
        // A conclusion of a later release leaves the job in the list, without one.
        return Conclusion is JobConclusion.Passed or JobConclusion.Failed or JobConclusion.Cancelled
            or JobConclusion.ThresholdCrossed or JobConclusion.Inconclusive ? this : null;
    }
}
