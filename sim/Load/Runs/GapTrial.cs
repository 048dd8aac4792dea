using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Verdicts;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>A run that keeps its thresholds and lacks load, in a way that few written jobs do. The rule about
/// conclusions judges it by the log.</summary>
/// <param name="Damage">Null if the job itself is the cause.</param>
internal sealed record GapTrial(ulong Seed, LoadJob Job, Damage? Damage) : ILoadCase
{
    public static GapTrial Draw(ulong seed, Rng rng) => rng.Below(5) switch
    {
        0 => new(
            seed, VerdictJobs.WithLogins(rng),
            new Damage(TrialSite.Login, 100, Harm.Slow, Duration.FromMilliseconds(rng.Between(1200, 2200)))),
        1 => new(
            seed, VerdictJobs.WithLogins(rng),
            new Damage(TrialSite.Login, 80, Harm.SlowAndWrong, Duration.Zero)),
        2 => new(
            seed, VerdictJobs.BesideLargeWorkflow(rng),
            new Damage(TrialSite.Pages[0], 30, Harm.SlowAndWrong, Duration.Zero)),
        3 => new(seed, VerdictJobs.WithListThatNeverEnds(rng), null),
        _ => new(seed, VerdictJobs.WithPollThatNeverEnds(rng), null),
    };

    public IEnumerable<string> Troubles() => Damage is null ? [] : [$"{Damage}"];

    public void Run(LoadRunner runner) => runner.Run(Seed, Job, new TrialSite(Seed, Damage));
}
