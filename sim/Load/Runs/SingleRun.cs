using System.Text.Json.Serialization;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>One run of any job in any world. Every checker judges it.</summary>
internal sealed record SingleRun(LoadPlan World) : ILoadCase
{
    [JsonIgnore]
    public ulong Seed => World.Seed;

    [JsonIgnore]
    public LoadJob Job => World.Job;

    public static SingleRun Draw(ulong seed) => new(LoadPlan.Draw(seed));

    public IEnumerable<string> Troubles()
    {
        var calm = LoadPlan.Calm(Seed, Job);
        (string Name, string Settings)[] parts =
        [
            ("site", LoadPlanFile.Changes(calm.Site, World.Site)),
            ("servers", LoadPlanFile.Changes(calm.Servers, World.Servers)),
            ("network", LoadPlanFile.Changes(calm.Network, World.Network)),
            ("machines", LoadPlanFile.Changes(calm.Machines, World.Machines)),
            .. World.Faults.Select(fault => ("fault", LoadPlanFile.Line(fault))),
        ];
        return parts.Where(part => part.Settings != "{}").Select(part => $"{part.Name}: {part.Settings}");
    }

    public void Run(LoadRunner runner) => runner.Run(World, LoadCheckers.Create());

    // The job comes first, because a smaller one makes all later runs faster.
    public IEnumerable<ILoadCase> Smaller() => JobShrinker.Smaller(Job)
        .Select(job => World with { Job = job })
        .Concat(World.Smaller())
        .Concat(World.Site.Smaller().Select(site => World with { Site = site }))
        .Select(world => new SingleRun(world));
}
