using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Twins;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>One job against a healthy target and against one that does less work. The judge reads only the
/// logs and the conclusions, so it knows none of the product's causes.</summary>
/// <remarks>It accepts what the job accepts: errors within its thresholds, and its <c>maxMissingLoad</c>. A
/// false alarm counts only if it comes again with other latencies; <c>TwinRunsTests</c> limits their
/// rate.</remarks>
internal sealed record TwinTrial(ulong Seed, LoadJob Job, Trouble Trouble) : ILoadCase
{
    /// <summary>A job that has lost this share of the healthy run's work does not pass.</summary>
    public const decimal LossMax = 0.2m;

    // Even equal runs differ by a few purchases.
    private const int ChancePurchases = 2;

    /// <summary>Both targets have them.</summary>
    public IReadOnlyList<Habit> Habits { get; init; } = [];

    public static TwinTrial Draw(ulong seed, Rng rng)
    {
        var kind = rng.Pick(Enum.GetValues<TroubleKind>()[..(int)TroubleKind.Dies]);
        var mayBeShort = kind is TroubleKind.Hangs or TroubleKind.Fails or TroubleKind.NeverDone
            or TroubleKind.SendsAway or TroubleKind.Pauses;
        var hasSpike = mayBeShort && rng.Chance(1, 5);
        var job = TwinJobs.For(kind, hasSpike, rng);
        var workflow = JobRun.Read(job).Workflows[0];
        var (from, until) = kind switch
        {
            _ when hasSpike => (TwinJobs.SpikeFrom, TwinJobs.SpikeUntil),
            TroubleKind.DoneAfterEnd => (workflow.Duration / 2, workflow.Duration),
            TroubleKind.Pauses => (Duration.FromSeconds(16), Duration.FromSeconds(rng.Between(18, 36))),
            _ => (Duration.FromSeconds(mayBeShort ? rng.Pick([0, 5, 18]) : 0), Trouble.Always),
        };
        var page = rng.Pick([TwinSite.Home, TwinSite.Pay]);
        // A target that is too slow for the job's own pace or thresholds is not healthy.
        var maySlow = workflow.Pace is null && !kind.IsInExports();
        var mayMiss = maySlow || workflow.Scenario!.Steps.Count <= 5;
        return new TwinTrial(seed, job, new Trouble(kind, page, rng.Pick([3, 15, 30, 60, 85]), from, until))
        {
            // Their noise would hide a small change from a baseline.
            Habits = kind == TroubleKind.SlowExports ? [] :
            [
                .. Enum.GetValues<Habit>()[..(int)Habit.HasSlowTail]
                    .Where(habit => rng.Chance(2, 5) && (maySlow || habit != Habit.SlowsUnderLoad))
                    .Where(habit => mayMiss || habit != Habit.MissesCache),
            ],
        };
    }

    /// <summary>An ordinary job, against the trouble that its thresholds are worst at.</summary>
    public static TwinTrial DrawAtWeakSpot(ulong seed, Rng rng)
    {
        var spot = rng.Pick(Enum.GetValues<WeakSpot>());
        var from = Duration.FromSeconds(rng.Between(6, 14));
        var fails = new Trouble(TroubleKind.Fails, TwinSite.Pay, 100, Duration.Zero, Trouble.Always);
        var trouble = spot switch
        {
            WeakSpot.OtherWorkflow or WeakSpot.LoginQueue or WeakSpot.LongSessions => fails,
            WeakSpot.Images => fails with { Percent = rng.Pick([60, 80, 100]) },
            WeakSpot.BlindChecks => fails with { Percent = rng.Pick([30, 60, 100]) },
            WeakSpot.NoThresholds =>
                fails with { Kind = rng.Pick([TroubleKind.Fails, TroubleKind.Dies]), From = from },
            WeakSpot.Assets => fails with { Kind = TroubleKind.LosesAssets, Page = TwinSite.Script },
            WeakSpot.QuietCloses => fails with { Kind = TroubleKind.DropsSockets },
            WeakSpot.AfterSteps => fails with { Kind = TroubleKind.UnbalancesBooks },
            WeakSpot.ShortTimeouts => fails with { Kind = TroubleKind.Dies, From = from },
            WeakSpot.AllowedTail => fails with
            {
                Kind = TroubleKind.Pauses,
                From = from,
                Until = from + Duration.FromSeconds(rng.Between(8, 13)),
            },
            WeakSpot.Collapse => fails with { Kind = TroubleKind.Crawls, From = from },
            WeakSpot.LostSessions or WeakSpot.FollowedRedirects =>
                fails with { Kind = TroubleKind.ForgetsSessions, Page = TwinSite.Home, From = from * 3 / 2 },
        };
        return new TwinTrial(seed, TwinJobs.For(spot, rng), trouble)
        {
            Habits = spot switch
            {
                WeakSpot.AllowedTail => [Habit.HasSlowTail],
                WeakSpot.LoginQueue => [Habit.LogsInSlowly],
                WeakSpot.QuietCloses => [Habit.SaysFarewell],
                WeakSpot.FollowedRedirects => [Habit.RedirectsLogins],
                WeakSpot.LongSessions => [Habit.FailsRarely],
                WeakSpot.NoThresholds => [Habit.StartsCold, Habit.HasHeavyTail],
                _ => [],
            },
        };
    }

    public IEnumerable<string> Troubles() =>
        [.. Habits.Select(habit => $"each run: {habit}"), $"second run: {Trouble}"];

    public void Run(LoadRunner runner)
    {
        var twins = RunTwins(runner);
        var (healthy, broken) = (twins.Healthy, twins.Broken);
        Demand(
            runner, HasPassed(healthy) || PassesWithOtherLatencies(runner, Job),
            $"a healthy run is {healthy.Report.Conclusion}: {string.Join("; ", healthy.Report.Missing)}");
        Demand(
            runner, !twins.IsFalsePass,
            $"the job passed, but lost {twins.Loss:0%} of the healthy run's work");
        if (Trouble.Kind.SparesPurchases()) return;

        CheckCounts(runner, healthy, broken);
        CheckFurtherThresholds(runner, broken);
        CheckBaseline(runner, twins);
        // These need further runs, so the seeds take turns.
        var turn = Rng.Draw(Seed, "law") % 6;
        if (turn == 0) CheckWorkers(runner, twins);
        if (turn == 1 && twins is { IsBroken: true, IsUnjudged: false } && Trouble.Percent < 95)
            Demand(
                runner, !HasPassed(RunWith(runner, Job, Trouble with { Percent = 95 })),
                $"the job is {broken.Report.Conclusion}, but it passes against a worse target");
    }

    /// <summary>Runs both twins, and measures what the second one has lost.</summary>
    public TwinRuns RunTwins(LoadRunner runner)
    {
        var healthy = RunWith(runner, Job);
        var broken = RunWith(runner, Job, Trouble);
        var (all, less) = (new LoggedWork(healthy), new LoggedWork(broken));
        var loss = MeasureLoss(Duration.Zero, Trouble.Always);
        if (Trouble.From == TwinJobs.SpikeFrom)
            loss = Math.Max(loss, MeasureLoss(TwinJobs.SpikeFrom, TwinJobs.SpikeUntil));
        var spec = healthy.Spec;
        // To accept errors is not to accept that users hang.
        var isAccepted = less.Errors > 0 && spec.Thresholds.Any(one => Allows(one, spec, less))
            && (Trouble.Kind is TroubleKind.Fails || Trouble.Kind.IsInExports()
                || all.Spec is not { Rate: null, Iterations: null });
        var accepted = isAccepted ? 1 : spec.MaxMissingLoad / 1e6m ?? 0;
        return new TwinRuns(healthy, broken, loss)
        {
            // A target that is slow from the start is the business of thresholds.
            IsBroken = Trouble.Kind.SparesPurchases()
                || (Trouble.Kind != TroubleKind.SlowExports && loss - accepted >= LossMax),
            IsUnjudged = Trouble.Kind.IsInExports() && all.Spec.Rate is null
                && spec.Thresholds.All(one => one.Phase != Phase.Run),
        };

        decimal MeasureLoss(Duration from, Duration until) =>
            1 - ((decimal)(less.CountPurchases(from, until) + ChancePurchases)
                / Math.Max(1, all.CountPurchases(from, until)));
    }

    private static bool HasPassed(LoadOutcome run) => run.Report.Conclusion == JobConclusion.Passed;

    // Chance makes a rare false alarm, and TwinRunsTests limits their rate. A wrong rule makes it again.
    private bool PassesWithOtherLatencies(LoadRunner runner, LoadJob job) =>
        HasPassed((this with { Seed = Rng.Draw(Seed, "again") }).RunWith(runner, job));

    private static void Demand(LoadRunner runner, bool holds, string otherwise) =>
        runner.Demand(LoadCheckers.Twins, holds, otherwise);

    private static void CheckCounts(LoadRunner runner, LoadOutcome healthy, LoadOutcome broken)
    {
        var (all, less) = (new LoggedWork(healthy), new LoggedWork(broken));
        var told = broken.Report.Workflows[0].Stats.Iterations!;
        // Otherwise no line of the log shows the end of an iteration.
        if (all.Spec.Scenario!.Steps[^1] is not { Branch: null, WebSocket: null, Times: 1 }) return;
        Demand(
            runner,
            all.Spec.WarmUp is not null || (told.Begun == less.Begun && told.Completed == less.Completed),
            $"the log has {less.Completed} completed of {less.Begun} iterations, and the report {told}");
        Demand(
            runner, all.Spec.GracefulStop is null || all.Count(TwinSite.Pay) == all.Begun,
            $"with gracefulStop, iterations of a healthy run lack step '{TwinSite.Pay}'");
    }

    // Thresholds do not change the load, so the same numbers are judged again. A looser threshold allows long
    // waits, but no time in which the whole target stood still.
    private void CheckFurtherThresholds(LoadRunner runner, LoadOutcome run)
    {
        if (HasPassed(run)) return;
        List<string> conditions = ["p50Ms < 800"];
        if (Trouble.Kind is TroubleKind.Fails or TroubleKind.Dies or TroubleKind.RefusesLogins
            or TroubleKind.EmptyLists or TroubleKind.SendsAway or TroubleKind.BreaksSockets)
            conditions.AddRange(["run.p95Ms < 90000", "maxMs < 90000"]);
        foreach (var condition in conditions)
        {
            var spec = JobRun.Read(TwinJobs.Change(Job, job => AddThreshold(job, condition)));
            Demand(
                runner, JobReport.Of(run.Status with { Spec = spec }).Conclusion != JobConclusion.Passed,
                $"the job is {run.Report.Conclusion}, but it passes with the further threshold {condition}");
        }
    }

    private static void AddThreshold(JsonObject job, string condition) =>
        (job["thresholds"] ??= new JsonArray()).AsArray().Add(condition);

    private void CheckBaseline(LoadRunner runner, TwinRuns twins)
    {
        var isSlow = Trouble.Kind == TroubleKind.SlowExports
            && twins.Healthy.Spec.Workflows[0].Iterations is null;
        var change = ComparisonJson
            .Of(ReportJson.Of(twins.Healthy.Status), ReportJson.Of(twins.Broken.Status)).Verdict;
        Demand(
            runner,
            isSlow ? change == ChangeVerdict.Worse : !twins.IsBroken || change != ChangeVerdict.Better,
            $"against the healthy run as its baseline, the worse one is {change}");
    }

    private void CheckWorkers(LoadRunner runner, TwinRuns twins)
    {
        var job = TwinJobs.Change(Job, json => json["workflows"]![0]!["workers"] = 3);
        var others = (this with { Job = job }).RunTwins(runner);
        Demand(
            runner, HasPassed(others.Healthy) || PassesWithOtherLatencies(runner, job),
            $"with three workers, a healthy run is {others.Healthy.Report.Conclusion}");
        Demand(
            runner, !others.IsFalsePass,
            $"with three workers, the job passed, but lost {others.Loss:0%} of the healthy run's work");
        var load = others.Healthy.Spec.Workflows[0];
        if (load is not { WarmUp: null, Iterations: null, GracefulStop: null }) return;
        var logged = new LoggedWork(others.Healthy).Sent * 1000m / load.Duration.Milliseconds;
        var told = ReportJson.Of(others.Healthy.Status).Workflows[0].Numbers.Rate;
        Demand(
            runner, told / logged is > 0.99m and < 1.01m,
            $"with three workers, the report has a rate of {told}, and the log {logged:0.##}");
    }

    private LoadOutcome RunWith(LoadRunner runner, LoadJob job, params Trouble[] troubles)
    {
        var spec = JobRun.Read(job);
        var demand = (spec.Workflows[0].Rate?.Thousandths / 1000) ?? spec.Workflows[0].Vus!.Value;
        return runner.Run(Seed, job, new TwinSite(Seed, Habits, troubles, demand * spec.Datacenters.Count));
    }

    // Whether the threshold accepts the errors in the log, beyond those that the job tolerates anyway.
    private bool Allows(Threshold threshold, JobSpec job, LoggedWork work)
    {
        var limit = threshold.LimitMillionths / 1e6m;
        var errors = work.Errors - ((job.MaxMissingLoad / 1e6m ?? 0.05m) * work.Begun);
        return threshold.Metric switch
        {
            ThresholdMetric.ErrorRate when threshold.Step is not null => threshold.Step == Trouble.Page,
            ThresholdMetric.IterationErrorRate => errors < limit * work.Begun,
            // Nobody who allows a few errors means a shop that loses half of its purchases.
            _ when Trouble is { Kind: TroubleKind.Fails, Percent: >= 50 } => false,
            ThresholdMetric.ErrorRate => errors < limit * work.Requests,
            _ => false,
        };
    }
}

/// <param name="Loss">The share of the healthy run's work that the other one lacks, in all or in its spike.
/// </param>
internal sealed record TwinRuns(LoadOutcome Healthy, LoadOutcome Broken, decimal Loss)
{
    /// <summary>Whether it has lost <see cref="TwinTrial.LossMax"/> beyond what its job accepts.</summary>
    public bool IsBroken { get; init; }

    /// <summary>Whether users only polled for longer, and no threshold is about that.</summary>
    public bool IsUnjudged { get; init; }

    public bool IsFalsePass => IsBroken && !IsUnjudged && Broken.Report.Conclusion == JobConclusion.Passed;
}
