using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Reports;

/// <summary>What a user can do about missing load.</summary>
internal static class Cures
{
    public const string OfStalls =
        "Mend the target, or accept such waits with maxMissingLoad. A rate would measure them";

    /// <summary>How a job replaces a default threshold; null if it cannot.</summary>
    public static string? ForDefault(Threshold threshold) => threshold switch
    {
        { Operator: ThresholdOperator.Above } => null,
        { Metric: ThresholdMetric.ErrorRate } =>
            "if these errors are expected, give the job file a threshold on errorRate"
            + (threshold.Step is { } step ? $" for step '{step}'" : ""),
        _ when threshold.Text.StartsWith(DefaultThresholds.Redirects, StringComparison.Ordinal) =>
            "redirects came in place of pages, as when sessions are lost. If they are right, use the URL "
            + "that they lead to, name their status in expect, or follow them with redirects",
        _ => "if these assets may fail, give the group 'NAME with assets' a threshold on errorRate",
    };

    /// <summary>The usual cure. A <see cref="LoadGap"/> can have a better one.</summary>
    public static string For(MissingCause cause) => cause switch
    {
        MissingCause.Dropped => "Lift the limit that the errors name, or lower the load",
        MissingCause.NoSession => "Mend the setup; hyperscale try shows its responses",
        MissingCause.SlowSetup => "Lengthen the duration, or start the users with a ramp",
        MissingCause.NoRows => "Add rows to the data file",
        MissingCause.NoConnection => "Add workers, or lift the limit that the errors name",
        MissingCause.HeldBack => "Raise its budget, or add workers",
        MissingCause.Unfinished => "Mend the target, or raise maxMissingLoad",
        MissingCause.FailedRuns =>
            "Mend the errors, or allow them with a threshold on this workflow's iterationErrorRate",
        MissingCause.NeverRan => "Run hyperscale try to see why",
        MissingCause.Unknown or MissingCause.Late or MissingCause.Unexplained =>
            "Run the job again, or raise maxMissingLoad",
    };
}
