using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Reports;

/// <summary>What a user can do about missing load.</summary>
internal static class Cures
{
    public const string OfStalls =
        "Mend the target, or accept such waits with maxMissingLoad. A rate would measure them";

    public static string ForErrorsOf(LoadTool? tool) => tool == LoadTool.K6
        ? "Mend the errors, name expected ones in http.expectedStatuses, or set errorRate for their step"
        : "Mend the errors, or allow them with a threshold on errorRate for their step";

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
