using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Checkers;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Verdicts;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>A job that does not pass against a target does not pass against a worse one.</summary>
internal sealed record WorseTarget(ulong Seed, LoadJob Job, Damage Bad, Damage Worse) : ILoadCase
{
    public static WorseTarget Draw(ulong seed, Rng rng)
    {
        var job = VerdictJobs.ForWorseTarget(rng);
        var hasLogin = job.Text.Contains(TrialSite.Login, StringComparison.Ordinal);
        var page = hasLogin && rng.Chance(1, 2) ? TrialSite.Login : rng.Pick(TrialSite.Pages);
        var delay = Duration.FromMilliseconds(400);
        var bad = new Damage(page, 50, rng.Pick([Harm.Slow, Harm.SlowAndWrong]), delay);
        var harm = rng.Pick([Harm.SlowAndWrong, Harm.Silent]);
        return new WorseTarget(
            seed, job, bad, bad with { Harm = harm, Percent = harm == bad.Harm ? 90 : rng.Pick([50, 90]) });
    }

    public IEnumerable<string> Troubles() => [$"first run: {Bad}", $"second run: {Worse}"];

    public void Run(LoadRunner runner)
    {
        var first = runner.Run(Seed, Job, new TrialSite(Seed, Bad)).Report.Conclusion;
        var second = runner.Run(Seed, Job, new TrialSite(Seed, Worse)).Report.Conclusion;
        if (first == JobConclusion.Passed) return;
        runner.Demand(
            RightAnswer.Rule, second != JobConclusion.Passed,
            $"the job's conclusion is {first}, but it passes against a worse target");
    }
}
