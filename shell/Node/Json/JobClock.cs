using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>How far a job is by the clock of this machine. Time that it waited for its start does not
/// count, and neither does time that it lost by retries.</summary>
internal static class JobClock
{
    /// <summary>Null for a job that has ended.</summary>
    public static ClockJson? Of(StatusJson status, JobPlan plan, TimeProvider time)
    {
        if (status.IsTerminal) return null;
        var left = Duration.Longer(Left(status, plan, time), Duration.Zero);
        return new ClockJson(
            Elapsed(status, plan, time).Milliseconds / 1000m,
            status.State == JobState.Running && !plan.MayEndSooner ? left.Milliseconds / 1000m : null);
    }

    /// <summary>How much of a job of that length is done, from 0 to 1.</summary>
    public static double Share(StatusJson status, JobPlan plan, TimeProvider time) =>
        status.State == JobState.Accepted
            ? 0
            : Math.Min(
                1, (double)Elapsed(status, plan, time).Milliseconds / Math.Max(1, plan.Whole.Milliseconds));

    /// <summary>How long a running job still takes at least.</summary>
    /// <remarks>A datacenter that has not begun yet can take longer than the clock says.</remarks>
    public static Duration Left(StatusJson status, JobPlan plan, TimeProvider time)
    {
        if (status.State != JobState.Running || plan.MayEndSooner) return Duration.Zero;
        var byClock = plan.Whole - Elapsed(status, plan, time);
        // The clock already allows for retries, and knows how much of their load is done.
        return status.Slots.Where(slot => slot.Workflows.All(workflow => workflow.Retry is null))
            .Select(slot => plan.LeftIn(slot)).Aggregate(byClock, Duration.Longer);
    }

    /// <summary>For a job that has not begun: how long it waits.</summary>
    public static Duration Elapsed(StatusJson status, JobPlan plan, TimeProvider time)
    {
        var from = status.State == JobState.Running ? status.Since ?? status.Submitted : status.Submitted;
        var now = new WallTime(time.GetUtcNow().ToUnixTimeMilliseconds());
        var lost = status.State == JobState.Running ? LostByRetries(status, plan, from, now) : Duration.Zero;
        return Duration.Longer(now - from - lost, Duration.Zero);
    }

    /// <summary>How much later than planned the job ends, going by its retried workflows.</summary>
    private static Duration LostByRetries(StatusJson status, JobPlan plan, WallTime began, WallTime now)
    {
        var lost = Duration.Zero;
        var ends = JobShape.EndsOf(plan.Workflows, one => one.Duration);
        foreach (var slot in status.Slots)
        {
            foreach (var (index, workflow) in plan.Workflows.Index())
            {
                if (slot.Workflows.ElementAtOrDefault(index)?.Retry is not { } retry) continue;
                var rest = workflow.Duration - Duration.FromMilliseconds((long)(retry.FromSeconds * 1000));
                var end = (retry.Started ?? now) - began + rest;
                var late = Duration.Longer(end - ends[index], Duration.Zero);
                var whole = plan.LongestChain(
                    one => ReferenceEquals(one, workflow) ? one.Duration + late : one.Duration);
                lost = Duration.Longer(lost, whole - plan.Whole);
            }
        }

        return lost;
    }
}
