using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>How far a job is, in words.</summary>
internal static class ClockText
{
    /// <summary>For a job that has not begun: how long it waits.</summary>
    public static string Of(StatusJson status, JobPlan plan, TimeProvider time)
    {
        var elapsed = Figures.Seconds(JobClock.Elapsed(status, plan, time));
        if (status.State == JobState.Accepted) return $"waiting for {elapsed}";
        return plan.Whole > Duration.Zero && status.State == JobState.Running
            ? $"{elapsed} of {(plan.MayEndSooner ? "at most " : "")}{Figures.Seconds(plan.Whole)}"
            : elapsed;
    }
}
