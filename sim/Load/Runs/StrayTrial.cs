using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Browsing;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>A job with secrets, on a site that leads its users to other hosts.</summary>
internal sealed record StrayTrial(ulong Seed, LoadJob Job) : ILoadCase
{
    public static StrayTrial Draw(ulong seed) => new(seed, StrayJobs.Write(Rng.Stream(seed, "job")));

    public IEnumerable<string> Troubles() => ["links, forms and redirects lead to other hosts"];

    public void Run(LoadRunner runner)
    {
        var site = new StraySite(Seed);
        runner.Run(LoadPlan.Calm(Seed, Job), [new HostsChecker(site)], site);
    }
}
