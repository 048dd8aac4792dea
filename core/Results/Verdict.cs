using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>How an ended job was judged. The ledger stores it, and lists and reports copy it. So a changed
/// rule does not change the jobs that have ended.</summary>
/// <param name="Thresholds">In the job's order, and then the default ones.</param>
/// <param name="Missing">The workflows that lack load, the worst first.</param>
[Encoded, Fingerprinted]
public sealed partial record Verdict(
    [Field(1)] JobEnding Ending,
    [Field(2, CountMax = JobLimits.ThresholdsMax + 1 + Verdict.DefaultsMax)]
    IReadOnlyList<JudgedThreshold> Thresholds,
    [Field(3, CountMax = JobLimits.WorkflowsMax)] IReadOnlyList<JudgedLoad> Missing)
{
    /// <summary>How many default thresholds it keeps, beside the one that a request succeeds.</summary>
    public const int DefaultsMax = 16;
}

/// <summary>The stored verdict on a threshold.</summary>
/// <param name="MeasuredLow">The lower 64 bits of the measured millionths; null if nothing was measured.
/// </param>
[Encoded]
public sealed partial record JudgedThreshold(
    [Field(1, Presence.Optional)] bool IsCrossed,
    [Field(2, Min = long.MinValue)] long? MeasuredLow,
    [Field(3, Presence.Optional, Min = long.MinValue)] long MeasuredHigh,
    [Field(4, Presence.Optional)] long OpenWaits)
{
    /// <summary>The threshold itself, if the job's file does not have it.</summary>
    [Field(5)]
    public Threshold? Default { get; init; }

    /// <summary>For a threshold on each step: the one whose value it has.</summary>
    [Field(6, Max = JobLimits.NameLengthMax)]
    public string? WorstStep { get; init; }
}

/// <summary>The stored verdict on the missing load of a workflow. Shares are in millionths.</summary>
[Encoded]
public sealed partial record JudgedLoad(
    [Field(1, Max = JobLimits.NameLengthMax)] string Workflow,
    [Field(2, Max = JobLimits.MillionthsMax)] int Share,
    [Field(3, Max = byte.MaxValue)] int Cause,
    [Field(4, Max = JudgedLoad.TextLengthMax, IsClipped = true)] string Text,
    [Field(5, Presence.Optional)] bool IsTolerated,
    [Field(6, Max = JudgedLoad.TextLengthMax, IsClipped = true)] string Cure,
    [Field(7, Max = JudgedLoad.TextLengthMax, IsClipped = true)] string? Others,
    [Field(8, Max = JobLimits.MillionthsMax)] int ShareOfFailures,
    [Field(9, Max = JobLimits.MillionthsMax)] int ShareOfSilence,
    [Field(10, Max = JobLimits.MillionthsMax)] int ShareAtAnyTime)
{
    public const int TextLengthMax = 2000;

    /// <summary>The part of <see cref="Share"/> that no threshold allows.</summary>
    [Field(11, Max = JobLimits.MillionthsMax)]
    public int Unallowed { get; init; }
}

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
