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
}

/// <summary>Combines a job's end and its thresholds into one verdict.</summary>
public static class JobConclusions
{
    /// <summary>The verdict; null while the job runs. A failed or cancelled job keeps that verdict whatever
    /// its thresholds say.</summary>
    /// <param name="isAborted">Whether a threshold cancelled the job.</param>
    public static JobConclusion? Of(
        JobState state, IReadOnlyList<ThresholdVerdict> thresholds, bool isAborted = false) =>
        state switch
        {
            JobState.Accepted or JobState.Running or JobState.Cancelling => null,
            JobState.Failed => JobConclusion.Failed,
            JobState.Cancelled => isAborted ? JobConclusion.ThresholdCrossed : JobConclusion.Cancelled,
            JobState.Completed => thresholds.Any(threshold => threshold.IsCrossed)
                ? JobConclusion.ThresholdCrossed
                : JobConclusion.Passed,
        };
}
