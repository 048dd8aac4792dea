using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Losses;

/// <summary>The rules for the numbers of load that is lost, in the order in which they apply. A lost attempt
/// or slot keeps its last numbers, and load without numbers counts as unknown.</summary>
/// <remarks>They look alike, but must stay apart. The ledger applies <see cref="KeepsKnownOverLate"/>, so
/// that one cannot change for stored entries.</remarks>
internal static class LostNumbers
{
    // The exit code after SIGKILL, which follows if a stop takes too long.
    private const int Killed = 137;

    /// <summary>At the manager: for how long an attempt that ends now may have made load that its outcome
    /// lacks.</summary>
    /// <remarks>A silent worker may be dead, or cut off and still sending. Nobody can tell, so all the time
    /// after its last numbers counts.</remarks>
    /// <param name="order">What its worker was to run.</param>
    /// <param name="silence">The time since its last numbers; null if its worker has reported the outcome.
    /// </param>
    public static Duration EstimateUnknown(
        WorkflowSpec order, AttemptOutcome outcome, Duration age, Duration? silence, Duration reportInterval)
    {
        var stats = outcome.Stats;
        if (!order.MakesLoad || outcome.IsUntouched || stats.IsLast) return Duration.Zero;
        if (outcome.State == AttemptState.Completed) return Duration.Zero;
        var isTold = silence is null;
        var isHttp = order.Kind == WorkflowKind.Http;
        // Some tools tell their numbers only at their end, so one that is stopped takes them with it.
        if (!isHttp && stats.Requests == 0)
            return !isTold || outcome is { State: not AttemptState.Failed, ExitCode: not null }
                ? Duration.Shorter(age, order.Duration)
                : Duration.Zero;
        // A load without numbers has not begun, unless it was killed before its first report.
        var isKilled = outcome.State == AttemptState.KilledByGuard || outcome.HasCrashed
            || outcome.ExitCode == Killed;
        if (isTold && (!isHttp || (stats.Ran == Duration.Zero && !isKilled))) return Duration.Zero;
        // Numbers are up to one interval old when they are sent.
        var unknown = reportInterval + (silence ?? Duration.Zero);
        var covered = (order.WarmUp ?? Duration.Zero) + stats.Ran;
        // A report can be much older than its arrival, for example if this manager was paused.
        if (!isTold) unknown = Duration.Longer(unknown, age - covered);
        return Duration.Longer(Duration.Shorter(unknown, order.Duration - covered), Duration.Zero);
    }

    /// <summary>At the gate, for each report: whether the last one replaces the one that is kept aside. That
    /// is so if the next knows less of a workflow, as after a manager's crash.</summary>
    public static bool KeepsLastReport(
        IReadOnlyList<WorkflowProgress> kept, IReadOnlyList<WorkflowProgress> last,
        IReadOnlyList<WorkflowProgress> next) =>
        last.Zip(next).Any(pair => Exceeds([pair.First.Stats], [pair.Second.Stats]))
        && !Exceeds(kept.Select(one => one.Stats), last.Select(one => one.Stats));

    /// <summary>At the gate, when a slot is lost: whether a workflow keeps the numbers of an older source.
    /// A load that has ended knows its own time, so then only requests count.</summary>
    public static bool KeepsOlderAtLoss(List<WorkflowResult> older, List<WorkflowResult> newer) =>
        newer.TrueForAll(part => part.Outcome.State == AttemptState.Lost)
            ? Exceeds(older.Select(part => part.Stats), newer.Select(part => part.Stats))
            : older.Sum(part => part.Stats.Requests) > newer.Sum(part => part.Stats.Requests);

    /// <summary>At the gate, for an outcome that comes after its part has moved. A datacenter that stood
    /// still has dropped the load of that time, but the next slot has made it. So that time and its drops do
    /// not count.</summary>
    public static SlotOutcome TrimLate(SlotOutcome known, SlotOutcome late)
    {
        return late with { Workflows = [.. late.Workflows.Select(WithoutDrops)] };

        WorkflowResult WithoutDrops(WorkflowResult result)
        {
            var before = known.Workflows.FirstOrDefault(one => one.Workflow == result.Workflow)?.Stats;
            var all = result.Stats;
            var last = result.Outcome.Stats;
            var drops = Math.Min(all.Dropped - (before?.Dropped ?? 0), last.Dropped);
            if (drops <= 0) return result;

            var time = Duration.Longer(
                Duration.Shorter(all.Ran - (before?.Ran ?? default), last.Ran), default);
            // A datacenter that was only cut off has sent most of its load, and keeps the time of that.
            var sent = Math.Clamp(CountSent(all) - CountSent(before), 0, CountSent(last));
            var idle = new Duration((long)((Int128)time.Nanoseconds * drops / (drops + sent)));
            last = last with { Dropped = last.Dropped - drops, Ran = last.Ran - idle };
            return result with { Outcome = result.Outcome with { Stats = last } };
        }

        // A drop is a whole iteration.
        static long CountSent(AttemptStats? stats) => stats?.Iterations?.Begun ?? stats?.Requests ?? 0;
    }

    /// <summary>In the ledger, when that outcome is committed: whether a workflow keeps its numbers. A
    /// datacenter that has crashed can know less than it had reported.</summary>
    public static bool KeepsKnownOverLate(List<WorkflowResult> known, List<WorkflowResult> late)
    {
        var more = late.Sum(one => one.Stats.Requests) - known.Sum(one => one.Stats.Requests);
        var isSure = late.Count >= known.Count && late.TrueForAll(one => one.Outcome.Unknown == default);
        return more < 0 || (more == 0 && !isSure);
    }

    // A slow load can run for long without a request.
    private static bool Exceeds(IEnumerable<AttemptStats> some, IEnumerable<AttemptStats> others)
    {
        return Measure(some).CompareTo(Measure(others)) > 0;

        static (long Requests, long Milliseconds) Measure(IEnumerable<AttemptStats> parts) =>
            (parts.Sum(one => one.Requests), parts.Sum(one => one.Ran.Milliseconds));
    }
}
