namespace Hyperscale.Det.Results;

/// <summary>The verdict on an ended job. The values are exit codes of the command line.</summary>
public enum JobConclusion : byte
{
    /// <summary>Completed, and every threshold holds.</summary>
    Passed = 0,

    Failed = 3,

    Cancelled = 4,

    /// <summary>Completed, and at least one threshold is crossed.</summary>
    ThresholdCrossed = 6,

    /// <summary>Completed, but too much of its load is missing for its thresholds to prove
    /// anything.</summary>
    Inconclusive = 7,
}

/// <summary>All that the verdict on a job rests on.</summary>
/// <param name="IsAborted">Whether a threshold cancelled the job.</param>
/// <param name="IsJudged">Whether it has a limit on missing load.</param>
/// <param name="IsCrossed">Whether a threshold is crossed, or the run is worse than its baseline.</param>
/// <param name="LacksLoad">Whether more of its load is missing than it tolerates.</param>
public readonly record struct JobFindings(
    JobState State, bool IsAborted, bool IsJudged, bool IsCrossed, bool LacksLoad)
{
    /// <summary>The verdict; null while the job runs. A failed or cancelled job keeps that verdict whatever
    /// its thresholds say.</summary>
    public JobConclusion? Conclusion => State switch
    {
        JobState.Accepted or JobState.Running or JobState.Cancelling => null,
        JobState.Failed => JobConclusion.Failed,
        JobState.Cancelled => IsAborted ? JobConclusion.ThresholdCrossed : JobConclusion.Cancelled,
        JobState.Completed => IsCrossed ? JobConclusion.ThresholdCrossed
            : IsJudged && LacksLoad ? JobConclusion.Inconclusive
            : JobConclusion.Passed,
    };
}
