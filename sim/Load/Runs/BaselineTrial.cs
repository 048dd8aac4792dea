using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Verdicts;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>A run against a damaged target fails against the baseline of a healthy one.</summary>
/// <remarks>Equal runs may fail now and then. That is a rate, so a test judges it over many seeds.</remarks>
internal sealed record BaselineTrial(ulong Seed, LoadJob Job, Damage Damage) : ILoadCase
{
    public const decimal Tolerance = 0.1m;

    public static BaselineTrial Draw(ulong seed, Rng rng)
    {
        var (page, from) = (rng.Pick(TrialSite.Pages), Duration.FromMilliseconds(rng.Between(4000, 6000)));
        if (rng.Chance(1, 6))
        {
            var slow = new Damage(null, 100, Harm.Slow, Duration.FromMilliseconds(80)) { From = from };
            return new BaselineTrial(seed, VerdictJobs.WithQuietStage(rng, from), slow);
        }

        Damage[] damages =
        [
            new(TrialSite.Pages[0], 100, Harm.Slow, Duration.FromMilliseconds(rng.Between(4, 12))),
            new(page, 100, Harm.Slow, Duration.FromMilliseconds(60)),
            new(page, 25, Harm.SlowAndWrong, Duration.Zero),
            new(null, 100, Harm.SlowAndWrong, Duration.Zero) { From = from },
            // Few users send few slow requests, so only the requests a second show this. It must last long
            // enough to exceed their noise.
            new(null, 100, Harm.Slow, Duration.FromMilliseconds(400))
            {
                From = Duration.Shorter(from, Duration.FromMilliseconds(5500)),
            },
        ];
        return new BaselineTrial(seed, VerdictJobs.ForBaseline(rng), rng.Pick(damages));
    }

    public IEnumerable<string> Troubles() => [$"second run: {Damage}"];

    public void Run(LoadRunner runner)
    {
        var before = ReportOf(runner, number: 0, damage: null);
        var refusal = Baseline.FaultOf(before, job: null);
        runner.Demand(LoadCheckers.Judgements, refusal is null, $"a healthy run is no baseline: {refusal}");
        var judged = new Baseline(before, Tolerance).Judge(ReportOf(runner, number: 1, Damage));
        runner.Demand(
            LoadCheckers.Judgements, judged.Conclusion == JobConclusion.ThresholdCrossed,
            $"against its baseline, a damaged run is {judged.Conclusion} ({judged.Baseline?.Verdict})");
    }

    /// <param name="number">Each one has other random latencies.</param>
    public ReportJson ReportOf(LoadRunner runner, ulong number, Damage? damage)
    {
        var seed = Rng.Draw(Seed, "run", n: number);
        return ReportJson.Of(runner.Run(seed, Job, new TrialSite(seed, damage)).Status);
    }
}
