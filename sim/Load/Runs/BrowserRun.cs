using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Browsing;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>One run of a job that browses, in any world.</summary>
internal sealed record BrowserRun(LoadPlan World) : ILoadCase
{
    [JsonIgnore]
    public ulong Seed => World.Seed;

    [JsonIgnore]
    public LoadJob Job => World.Job;

    public static BrowserRun Draw(ulong seed)
    {
        var calm = LoadPlan.Calm(seed, new BrowsingJobs(Rng.Stream(seed, "job")).Write());
        return new(new WorldDraw(Rng.Stream(seed, "world"), calm).Draw());
    }

    public IEnumerable<string> Troubles() => new SingleRun(World).Troubles();

    public void Run(LoadRunner runner)
    {
        var site = new BrowsedSite(Seed);
        runner.Run(World, [new BrowserChecker(site)], site);
    }

    public IEnumerable<ILoadCase> Smaller() => World.Smaller().Select(world => new BrowserRun(world));
}
