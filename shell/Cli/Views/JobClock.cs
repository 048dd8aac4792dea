using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Json;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>How far a job is by the clock of this machine. Time that it waited for its start does not
/// count.</summary>
internal static class JobClock
{
    /// <summary>For a job that has not begun: how long it waits.</summary>
    public static string Text(StatusJson status, JobPlan plan, TimeProvider time)
    {
        var elapsed = Figures.Seconds(Elapsed(status, time));
        if (status.State == JobState.Accepted) return $"waiting for {elapsed}";
        return plan.Whole > Duration.Zero && status.State == JobState.Running
            ? $"{elapsed} of {Figures.Seconds(plan.Whole)}"
            : elapsed;
    }

    /// <summary>How much of a job of that length is done, from 0 to 1.</summary>
    public static double Share(StatusJson status, JobPlan plan, TimeProvider time) =>
        status.State == JobState.Accepted
            ? 0
            : Math.Min(1, (double)Elapsed(status, time).Milliseconds / Math.Max(1, plan.Whole.Milliseconds));

    /// <summary>How long a running job still takes at least.</summary>
    /// <remarks>A datacenter that has not begun yet can take longer than the clock says.</remarks>
    public static Duration Left(StatusJson status, JobPlan plan, TimeProvider time)
    {
        if (status.State != JobState.Running) return Duration.Zero;
        var byClock = plan.Whole - Elapsed(status, time);
        return status.Slots.Select(slot => plan.LeftIn(slot)).Aggregate(byClock, Duration.Longer);
    }

    private static Duration Elapsed(StatusJson status, TimeProvider time)
    {
        var from = status.State == JobState.Running ? status.Since ?? status.Submitted : status.Submitted;
        return Duration.Longer(new WallTime(time.GetUtcNow().ToUnixTimeMilliseconds()) - from, Duration.Zero);
    }
}
