using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Twins;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>One job against a healthy target and against one that does less work. The judge reads only the
/// two logs and the two conclusions, so it knows none of the product's causes.</summary>
internal sealed record TwinTrial(ulong Seed, LoadJob Job, Trouble Trouble) : ILoadCase
{
    /// <summary>With less of the healthy run's work, a job has not passed.</summary>
    public const decimal WorkMin = 0.9m;

    private static readonly Duration Always = Duration.FromMinutes(60);

    public static TwinTrial Draw(ulong seed, Rng rng)
    {
        var kind = rng.Pick(Enum.GetValues<TroubleKind>());
        var mayBeShort = kind is TroubleKind.Hangs or TroubleKind.Fails or TroubleKind.NeverDone
            or TroubleKind.SendsAway;
        var hasSpike = mayBeShort && rng.Chance(1, 4);
        var from = hasSpike ? TwinJobs.SpikeFrom : Duration.FromSeconds(mayBeShort ? rng.Pick([0, 2, 6]) : 0);
        var trouble = new Trouble(
            kind, rng.Pick([TwinSite.Home, TwinSite.Home, TwinSite.Pay]), rng.Pick([3, 15, 30, 60, 85]), from,
            hasSpike ? TwinJobs.SpikeUntil : Always);
        // No job is longer, and a gracefulStop is enough to finish them.
        if (kind == TroubleKind.DoneAfterEnd)
            trouble = trouble with { From = Duration.FromSeconds(5), Until = Duration.FromSeconds(13) };
        if (kind == TroubleKind.Pauses)
            trouble = trouble with { From = Duration.FromSeconds(3), Until = Duration.FromSeconds(8) };
        return new TwinTrial(seed, TwinJobs.For(kind, hasSpike, rng), trouble);
    }

    public IEnumerable<string> Troubles() => [$"second run: {Trouble}"];

    public void Run(LoadRunner runner)
    {
        var spec = JobRun.Read(Job);
        var demand = (spec.Workflows[0].Rate?.Thousandths / 1000) ?? spec.Workflows[0].Vus!.Value;
        var (healthy, worse) = (RunWith(null), RunWith(Trouble));
        var (all, less) = (new LoggedWork(healthy), new LoggedWork(worse));
        Demand(
            healthy.Report.Conclusion == JobConclusion.Passed,
            $"a healthy run is {healthy.Report.Conclusion}: {string.Join("; ", healthy.Report.Missing)}");

        var told = worse.Report.Totals.Stats.Iterations!;
        Demand(
            all.Spec.WarmUp is not null || (told.Begun == less.Begun && told.Completed == less.Completed),
            $"the log has {less.Completed} completed of {less.Begun} iterations, and the report {told}");

        var (last, isGraceful) = (all.Spec.Scenario!.Steps[^1].Name, all.Spec.GracefulStop is not null);
        Demand(
            !isGraceful || all.Without(last) == 0,
            $"with gracefulStop, {all.Without(last)} iterations of a healthy run lack step '{last}'");

        var (share, where) = LeastShare(spec, all, less);
        var isShort = share < WorkMin - (spec.MaxMissingLoad / 1e6m ?? 0);
        Demand(
            !isShort || worse.Report.Conclusion != JobConclusion.Passed,
            $"the job passed with {share:0%} of the healthy run's work{where}");

        var isSlow = Trouble.Kind == TroubleKind.SlowExports && spec.Workflows[0].Iterations is null;
        var change = ComparisonJson.Of(ReportJson.Of(healthy.Status), ReportJson.Of(worse.Status)).Verdict;
        Demand(
            isSlow ? change == ChangeVerdict.Worse : !isShort || change != ChangeVerdict.Better,
            $"against the healthy run as its baseline, the worse one is {change}");

        LoadOutcome RunWith(Trouble? trouble) =>
            runner.Run(Seed, Job, new TwinSite(Seed, trouble, demand * spec.Datacenters.Count));
        void Demand(bool holds, string otherwise) => runner.Demand(LoadCheckers.Twins, holds, otherwise);
    }

    private (decimal Share, string Where) LeastShare(JobSpec spec, LoggedWork all, LoggedWork less)
    {
        var excused = spec.Thresholds.Select(one => ShareExcusedBy(one, all.Spec)).Max() * less.Begun;
        var inAll = ShareIn(all.CountsFrom, Always);
        var inSpike = all.Spec.Stages.Count > 0 ? ShareIn(TwinJobs.SpikeFrom, TwinJobs.SpikeUntil) : 1;
        return inSpike < inAll ? (inSpike, " in its highest stage") : (inAll, "");

        decimal ShareIn(Duration from, Duration until) =>
            less.Between(from, until, excused) / all.Between(from, until);
    }

    // Which share of the iterations could fail within a threshold, if each step were sent once.
    private decimal ShareExcusedBy(Threshold threshold, WorkflowSpec workflow)
    {
        var limit = threshold.LimitMillionths / 1e6m;
        var steps = threshold.Step is null ? workflow.Scenario!.Steps.Count(step => !step.IsSetup)
            : threshold.Step == Trouble.Page ? 1
            : 0;
        return threshold.Metric switch
        {
            ThresholdMetric.ErrorRate => limit * steps,
            ThresholdMetric.CheckRate => (1 - limit) * steps,
            ThresholdMetric.IterationErrorRate => limit,
            _ => 0,
        };
    }
}
