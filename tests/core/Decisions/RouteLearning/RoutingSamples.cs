using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

/// <summary>Datacenters and views for the tests of routing.</summary>
internal static class RoutingSamples
{
    public static readonly Gen<List<DatacenterCandidate>> Any = Gen.Select(
            Gen.Int[0, 7], Gen.Enum<DatacenterHealth>(), Gen.Int[1, 300], Gen.Int[0, 100],
            Gen.Int[0, 4], Gen.Bool, Gen.Int[0, 4])
        .Select((name, health, rtt, free, managers, isStale, targets) => Dc(
            $"dc{name}", rtt, free, health, managers: managers, circuits: managers / 2,
            isHealthStale: isStale && rtt % 5 == 0,
            targets: targets > 2 ? TargetStanding.Slow : TargetStanding.Unblamed))
        // Two of three that are busy are full, the others busy for another reason.
        .Select(dc => dc.Capacity.Health == DatacenterHealth.Busy && !dc.IsHealthStale
            && dc.Capacity.AvailableCores % 3 != 0
            ? Full(dc.Name.Text, dc.RttMs) with { Targets = dc.Targets }
            : dc)
        .List[0, 8].Select(all => all.DistinctBy(dc => dc.Name.Text).ToList());

    public static DatacenterCandidate Dc(
        string name,
        double rtt = 20,
        int free = 50,
        DatacenterHealth health = DatacenterHealth.Healthy,
        int? wait = null,
        int managers = 3,
        int circuits = 0,
        bool isHealthStale = false,
        bool isFresh = true,
        TargetStanding targets = TargetStanding.Unblamed)
    {
        return new DatacenterCandidate(
            DatacenterName.Of(name),
            new DatacenterCapacity(
                name, 100, free,
                wait is { } seconds ? new(Duration.FromSeconds(seconds)) : free > 0 ? new(default) : null,
                1 - (free / 100.0), health, Duration.Zero, isFresh),
            health == DatacenterHealth.Unhealthy ? HealthReason.NoWorker : HealthReason.None,
            isHealthStale,
            managers,
            circuits,
            rtt)
        {
            Targets = targets,
        };
    }

    /// <summary>Without a free core, and well.</summary>
    public static DatacenterCandidate Full(string name, double rtt = 20) =>
        Dc(name, rtt, free: 0, health: DatacenterHealth.Busy) with { HealthReason = HealthReason.NoFreeCore };

    public static RoutingView View(params DatacenterCandidate[] datacenters) => new(datacenters, false);

    public static RoutingRequest Request(
        int count = 1, int cores = 1, string[]? preferred = null, string[]? only = null) =>
        new(count, cores, preferred ?? [], only ?? []);

    public static Instant At(double seconds) => new((long)(seconds * 1_000_000_000));
}

/// <summary>Latencies that are what was predicted; it counts how often it was asked.</summary>
internal sealed class PlainLatencies : IBlendedLatencies
{
    public List<string> Asked { get; } = [];

    public SortedDictionary<string, double> Observed { get; } = new(StringComparer.Ordinal);

    public bool IsPenalized { get; set; }

    public BlendedLatency GetBlendedLatency(DatacenterName datacenter, double rttMs, Instant now)
    {
        Asked.Add(datacenter.Text);
        return Observed.TryGetValue(datacenter.Text, out var observed)
            ? new BlendedLatency(observed, observed, 1) { IsPenalized = IsPenalized }
            : new BlendedLatency(rttMs, 0, 0);
    }
}
