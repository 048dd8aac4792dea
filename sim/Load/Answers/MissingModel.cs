using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>A share of a workflow's plan that is missing for one cause.</summary>
internal sealed record Loss(MissingCause Cause, Interval Share)
{
    /// <summary>The part of it that no threshold allows.</summary>
    public Interval Unallowed { get; init; } = Share;
}

/// <summary>How much of a workflow's plan is missing, by "Missing load" in the manual.</summary>
internal sealed class MissingModel
{
    private const double SetupShareMax = 0.25;

    private readonly WorkflowLoad _load;

    /// <param name="holds">Whether a threshold holds for the whole job.</param>
    public MissingModel(JobStatus job, WorkflowLoad load, Func<Threshold, bool> holds)
    {
        _load = load;
        var unknown = ShareUnknown(_ => true);
        var undone = FindUndone();
        var skipped = load.Spec.Iterations is null ? 0 : undone;
        List<Loss> own =
        [
            FindDropped(), .. FindAbsent(), new FailedModel(load, holds).FindLoss(),
            new(MissingCause.Unfinished, new WaitingModel(load).FindShare()),
            .. from cause in ListCausesOfUndone()
               let share = undone - (skipped.Most == 0 ? 0 : ShareUnknown(one => one.HasHeir))
               select new Loss(cause, share),
        ];
        // The silence of a lost attempt is unknown, skipped and late, and counts once.
        var late = new LateModel(job, load).FindShare() - Interval.Larger(unknown, skipped);
        Losses =
        [
            .. own.Select(ScaleToPeak), new(MissingCause.Unknown, unknown), new(MissingCause.Late, late),
            new(MissingCause.NeverRan, FindNeverRan()),
        ];
    }

    public List<Loss> Losses { get; }

    /// <summary>The losses add up.</summary>
    public Interval Sum(Func<Loss, Interval> share)
    {
        var sum = Losses.Aggregate(default(Interval), (all, loss) => all + share(loss));
        return new Interval(Math.Min(1, sum.Least), Math.Min(1, sum.Most));
    }

    private IEnumerable<MissingCause> ListCausesOfUndone() =>
    [
        _load.Stats.SelectMany(one => one.ErrorKinds)
            .Any(kind => kind.Kind.StartsWith(DataSpec.NoRowLeftIn, StringComparison.Ordinal))
            ? MissingCause.NoRows
            : _load.Spec.Iterations is null ? MissingCause.NoSession : MissingCause.Unfinished,
    ];

    // The result has whole milliseconds.
    private Interval ShareUnknown(Func<CountedAttempt, bool> counts)
    {
        var unknown = _load.Attempts.Where(counts).Sum(one => _load.Weigh(one) * one.Unknown.Nanoseconds);
        var all = _load.Attempts.Sum(one => _load.Weigh(one) * (one.Stats.Ran + one.Unknown).Nanoseconds);
        if (unknown == 0) return 0;
        return Interval.Larger(0, ((Interval)(unknown / all)).Widen(_load.Copies * 2e6 / all));
    }

    private Loss FindDropped()
    {
        var dropped = _load.Stats.Sum(one => one.Dropped);
        var due = _load.Spec is { Kind: WorkflowKind.Http, Rate: not null }
            ? _load.PlannedRuns
            : _load.Stats.Sum(one => (_load.Spec.Tool is null ? null : one.Runs) ?? one.Requests) + dropped;
        // A restart makes load due once more.
        if (_load.Spec is { RestartsOnRetry: true, Rate: not null })
            due = new(due.Least, Math.Max(due.Most, _load.Stats.Sum(one => one.Runs ?? 0) + dropped));
        // A request that a user cannot send ends the iteration.
        if (_load is { Spec: { Scenario: not null, Rate: null }, HasIterations: true })
            due = Math.Min(due.Most, Math.Max(dropped, _load.SumIterations(all => all.Begun)));
        var share =
            new Interval(Interval.Share(dropped, due.Most), Interval.Share(dropped, Math.Max(1, due.Least)));
        var allows = _load.Thresholds
            .Where(one => one.Metric is ThresholdMetric.Dropped or ThresholdMetric.DropRate)
            .Where(ThresholdModel.WantsLess).Select(_load.HoldsAlone).ToList();
        return new Loss(MissingCause.Dropped, share)
        {
            Unallowed = allows.Contains(true) ? 0 : allows.Contains(null) ? share * Interval.Open : share,
        };
    }

    private IEnumerable<Loss> FindAbsent()
    {
        var inSetup = _load.Spec.Iterations is null ? Share(unsent => unsent.InSetup) : 0;
        // A tool may not count what it has not begun, so only its plan shows that.
        var isToolWithRate = _load is { Spec: { Tool: not null, Rate: not null }, UserTime: > 0 };
        return
        [
            new(MissingCause.NoSession, Share(unsent => unsent.WithoutSession)),
            new(MissingCause.NoRows, Share(unsent => unsent.WithoutRows)),
            new(MissingCause.NoConnection, Share(unsent => unsent.WithoutConnection)),
            new(MissingCause.HeldBack, Share(unsent => unsent.HeldBack)),
            new(MissingCause.Unfinished, Share(unsent => unsent.AfterEnd)),
            new(MissingCause.SlowSetup, Math.Max(0, inSetup - SetupShareMax)),
            new(MissingCause.Unexplained, isToolWithRate ? Interval.Open : 0),
        ];

        double Share(Func<UnsentLoad, long> count) => Interval.Share(_load.SumUnsent(count), _load.UserTime);
    }

    /// <summary>The iterations that were left at the end, or that a move has skipped.</summary>
    private Interval FindUndone()
    {
        var (planned, spec) = (_load.PlannedRuns, _load.Spec);
        Interval left = _load.SumUnsent(unsent => unsent.Runs);
        if (spec.Iterations is { } iterations)
        {
            var wanted = spec.Rate is null
                ? planned
                : ((Interval)(iterations * _load.Copies)).Widen(_load.Attempts.Count);
            if (_load.Attempts.Exists(one => one.HasHeir))
                left = wanted - _load.Stats.Sum(one => one.Runs ?? 0);
            // The job file does not plan those for which a rate has no time.
            if (spec.Rate is not null && _load.Plan.All < iterations) left -= wanted - planned;
        }

        return new Interval(
            Interval.Share(left.Least, planned.Most), Interval.Share(left.Most, Math.Max(1, planned.Least)));
    }

    private Interval FindNeverRan()
    {
        if (_load.Spec.Scenario is null)
        {
            var parts = _load.Stats.SelectMany(one => one.Iterations?.Scenarios ?? [])
                .GroupBy(one => one.Name);
            var fails =
                parts.Any(same => same.Sum(one => one.Failed) >= Math.Max(1, same.Sum(one => one.Ended)));
            return fails || _load.Stats.All(one => one is { Requests: 0, WorksWithoutRequests: false })
                ? 1
                : 0;
        }

        // A tool or a simple model of a load does not count steps.
        if (_load.Stats.All(one => one.Steps.Count == 0)) return 0;
        var unused = _load.Steps.Where(step => _load.SumStep(step, one => one.Requests) == 0).ToList();
        var polls = _load.Steps.Except(unused).Where(step => step.Poll is not null).ToList();
        var pollsInVain = polls.Exists(step => _load.SumStep(step, one => one.Held ?? 1) == 0);
        if (pollsInVain || unused.Exists(step => !step.Conditions.Any() && IsChosen(step))) return 1;
        // The choice of a list, or the if of a group, may have left them out. A load without answers to read
        // does not count its polls.
        var isUncounted = polls.Exists(step => _load.SumStep(step, one => one.Held is null ? 1 : 0) > 0);
        return unused.Exists(step => step.Condition is null) || isUncounted ? Interval.Open : 0;

        bool IsChosen(StepSpec step) => step.Branch is not { } list || _load.Steps.Except(unused)
            .Any(other => (other.Branch?.Choice, other.Branch?.List) == (list.Choice, list.List));
    }

    /// <summary>The highest stages are also judged by themselves. At most, they lack all that is missing.
    /// </summary>
    private Loss ScaleToPeak(Loss loss)
    {
        if (_load.Spec is { Stages: [] } or { Iterations: not null } || loss.Unallowed.Most == 0) return loss;
        var peak = _load.Plan.Levels.FirstOrDefault([]);
        var due = peak.Sum(stage => _load.Plan.Between(stage.From, stage.To));
        var least = loss.Unallowed.Least;
        if (_load.Spec.Rate is not null && least >= loss.Share.Least && least > 0)
            least = Math.Max(least, Interval.Share(CountIn(peak, loss.Cause) - 1, due * _load.Copies) * 0.9);
        // A ramp has whole users, so they can have more time than its plan.
        var userSeconds = _load.Spec.Rate is null ? _load.UserTime / 1e3 / _load.Copies : 0;
        var all = Math.Max(_load.Plan.All, userSeconds);
        // The report scales shares that it has rounded up.
        var most = 1.01 * loss.Unallowed.Most * all / Math.Max(due, 1e-9);
        return new Loss(loss.Cause, new Interval(
            Math.Max(loss.Share.Least, least), Math.Min(1, loss.Share.Most - loss.Unallowed.Least + most)))
        {
            Unallowed = new Interval(least, Math.Min(1, most)),
        };
    }

    /// <summary>The dropped or failed iterations of the intervals that lie within these stages.</summary>
    private long CountIn(List<(double From, double To)> stages, MissingCause cause)
    {
        if (_load.Stats.Min(one => one.Began?.UnixMilliseconds) is not { } began) return 0;
        return (from timeline in _load.Stats.Select(one => one.Timeline)
                from interval in timeline.Intervals.Index()
                let at =
                    ((timeline.First + interval.Index) * timeline.Seconds * 1000) - began + _load.Plan.Start
                where stages.Exists(stage => stage.From <= at && at + (timeline.Seconds * 1000) <= stage.To)
                select cause == MissingCause.Dropped ? interval.Item.Dropped
                    : cause == MissingCause.FailedRuns ? interval.Item.Failed
                    : 0).Sum();
    }
}
