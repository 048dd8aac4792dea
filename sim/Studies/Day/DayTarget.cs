using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Servers;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>What is wrong with a build of a target, for all datacenters.</summary>
internal enum BuildFault : byte { None, Errors, Slowness, Logins }

internal sealed record Deployment(Instant At, BuildFault Fault);

/// <summary>A system under test: its servers, and the builds that its team deploys.</summary>
internal sealed class DayTarget
{
    private static readonly Duration Minute = Duration.FromMinutes(1);

    public DayTarget(int number, Instant morning, Instant evening, Rng rng)
    {
        Number = number;
        Servers = new ServerPlan
        {
            Latency = Duration.FromMilliseconds(rng.Pick([8, 20, 50])),
            Spread = Duration.FromMilliseconds(rng.Pick([10, 40])),
            Capacity = rng.Pick([100, 150, 200]),
            ShedsLoad = false,
        };
        List<Deployment> deployments = [];
        for (var at = morning + rng.Between(Duration.Zero, Minute * 40); at < evening;)
        {
            // A red build is soon mended, and the mend can be red too.
            var fault = rng.Chance(1, 8) ? (BuildFault)rng.Between(1, 3) : BuildFault.None;
            deployments.Add(new Deployment(at, fault));
            at += rng.Between(Minute * 10, Minute * (fault == BuildFault.None ? 70 : 25));
        }

        Deployments = deployments;
    }

    public int Number { get; }

    /// <summary>Its other hosts end like this one, with its number.</summary>
    public string Host => $"shop{Number}.test";

    public ServerPlan Servers { get; }

    public IReadOnlyList<Deployment> Deployments { get; }

    public BuildFault FindFault(Instant now) =>
        Deployments.LastOrDefault(one => one.At <= now)?.Fault ?? BuildFault.None;
}
