using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;
using Hyperscale.Det.Sim.Load.Servers;
using Hyperscale.Det.Sim.Load.Sites;

namespace Hyperscale.Det.Sim.Load.World;

/// <summary>All that decides a run. With its defaults, the world is healthy.</summary>
/// <param name="Seed">Draws what the plan leaves open, such as which segment is lost, and the random values
/// of a job without a seed.</param>
/// <param name="Job">Also says how many datacenters and workers there are.</param>
internal sealed record LoadPlan(ulong Seed, LoadJob Job, SitePlan Site)
{
    public ServerPlan Servers { get; init; } = new();

    public NetworkPlan Network { get; init; } = new();

    public MachinePlan Machines { get; init; } = new();

    public IReadOnlyList<LoadFault> Faults { get; init; } = [];

    public static LoadPlan Draw(ulong seed) =>
        new WorldDraw(Rng.Stream(seed, "world"), new(seed, JobWriter.Write(seed), SitePlan.Draw(seed)))
            .Draw();

    /// <summary>A job in a world without any trouble.</summary>
    public static LoadPlan Calm(ulong seed, LoadJob job) => new(seed, job, new SitePlan(seed));

    /// <summary>The same job and site in simpler worlds, the simplest first.</summary>
    public IEnumerable<LoadPlan> Smaller()
    {
        if (Faults.Count > 1) yield return this with { Faults = [] };
        for (var i = 0; i < Faults.Count; i++)
            yield return this with { Faults = [.. Faults.Take(i), .. Faults.Skip(i + 1)] };
        foreach (var machines in Simpler(Machines)) yield return this with { Machines = machines };
        foreach (var network in Simpler(Network)) yield return this with { Network = network };
        foreach (var servers in Simpler(Servers)) yield return this with { Servers = servers };
    }

    // The part with one of its settings at the default.
    private static IEnumerable<T> Simpler<T>(T part)
        where T : class, new()
    {
        var settings = typeof(T).GetProperties().OrderBy(one => one.Name, StringComparer.Ordinal).ToList();
        foreach (var reset in settings)
        {
            var (simpler, value) = (new T(), reset.GetValue(part));
            if (Equals(value, reset.GetValue(simpler)) || value is IReadOnlyList<object> { Count: 0 })
                continue;
            foreach (var kept in settings.Where(one => one != reset))
                kept.SetValue(simpler, kept.GetValue(part));
            yield return simpler;
        }
    }
}
