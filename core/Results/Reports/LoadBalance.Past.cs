using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using static Hyperscale.Det.Results.Reports.LoadGap;

namespace Hyperscale.Det.Results.Reports;

/// <content>The rules of older releases. Reports are not stored, so their jobs need these to keep their
/// conclusions. They must not change.</content>
internal sealed partial class LoadBalance
{
    private List<LoadGap> FindPastGaps(List<Threshold> shared)
    {
        var failed = new FailedIterations(_workflow, _runs, _steps, _limits)
        {
            SharedLimits = _job.Rules == VerdictRules.Counts ? shared : [],
        };
        if (_job.Rules == VerdictRules.Counts)
            return Balance(
            [
                .. failed.FindUnscoped(_iterations),
                .. FindUnfinished(stalls => stalls.FindLongWaits(allowsTail: false)),
            ]);
        if (_job.Rules == VerdictRules.Causes) return FindGapsWithCause(failed);
        List<LoadGap> unfinished = PlansUserTime
            ?
            [
                FindWaiting("users waited much longer than usual, in vain or until the end"),
                FindPastSilence(),
            ]
            : [FindOverdue("at the end, iterations had waited much longer than usual")];
        return Balance([.. failed.FindEndedEarly(_iterations), .. unfinished]);
    }

    // These releases did not count iterations.
    private List<LoadGap> FindGapsWithCause(FailedIterations failed)
    {
        var undone = FindUndone(out var skipped);
        var counted = Math.Max(ComputeUnknownShare(run => run.Moved is not null), skipped);
        return
        [
            FindDropped(iterations: null),
            .. FindAbsent(),
            undone,
            .. failed.FindEndedEarly(iterations: null),
            FindUnknown(),
            Subtract(LateLoad.FindMoved(_job, _workflow, _runs), counted),
            .. FindNeverRan(_steps?.NeverRan(needsItems: false), iterations: null),
        ];
    }

    /// <summary>The time in which a datacenter's users got hardly an answer, and waited long.</summary>
    private LoadGap FindPastSilence()
    {
        var gap = new LoadGap(
            0, MissingCause.Unfinished, "for seconds, the target hardly answered the waiting users");
        if (_workflow.Pace is not null || _runs.TrueForAll(run => run.Stats.Succeeded.Max <= Slack))
            return gap;
        List<AttemptStats> slots =
            [.. _runs.GroupBy(run => run.Slot, (_, same) => AttemptStats.Sum(same.Select(run => run.Stats)))];
        var all = AttemptStats.Sum(slots);
        var tolerated = _job.Spec.Thresholds
            .Where(one => one is { IsOnLatency: true, WantsLess: true, OwnMetric: null })
            .Where(one => (one.Workflow ?? _workflow.Name) == _workflow.Name)
            .Select(one => new Duration(one.LimitMillionths))
            .Concat(all.Steps.Select(step => step.Succeeded).Append(all.Succeeded)
                .Select(latencies => latencies.Quantile(500_000) * 10))
            .Aggregate(Slack, Duration.Longer);
        var lost = slots.Sum(stats => Math.Min(
            ProvenLoad.FindSilence(stats.Timeline).Sum(), stats.Succeeded.MillisecondsAbove(tolerated)));
        return gap with { Millionths = Share(lost, _unsent.UserTime), Place = GapPlace.Silence };
    }
}
