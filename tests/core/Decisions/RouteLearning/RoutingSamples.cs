using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

/// <summary>Datacenters and views for the tests of routing.</summary>
internal static class RoutingSamples
{
    private static readonly Gen<DatacenterCandidate> One =
        from name in Gen.Int[0, 7]
        from health in Gen.Enum<DatacenterHealth>()
        from rtt in Gen.Int[1, 300]
        from wait in Gen.Int[0, 3].Select(step => step * step * 30)
        from managers in Gen.Int[0, 4]
        from flaw in Gen.Int[0, 7]
        let plain = Dc($"dc{name}", rtt, wait == 0 ? 50 : 0, health, wait, managers, managers / 2, flaw == 0)
        select flaw == 1 ? Blamed(plain) : plain with { IsTooSmall = flaw == 2 };

    public static readonly Gen<List<DatacenterCandidate>> Any =
        One.List[0, 8].Select(all => all.DistinctBy(dc => dc.Name.Text).ToList());

    public static DatacenterCandidate Dc(
        string name,
        double rtt = 20,
        int free = 50,
        DatacenterHealth health = DatacenterHealth.Healthy,
        int? wait = null,
        int managers = 3,
        int circuits = 0,
        bool isHealthStale = false,
        bool isFresh = true)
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
            rtt);
    }

    /// <summary>With a finding that applies to the job.</summary>
    public static DatacenterCandidate Blamed(DatacenterCandidate candidate, int trialInMinutes = 30)
    {
        var finding = new BlamedTarget(
            "shop", IsFailing: true, ["build (GET /)"], IsForAll: false,
            Duration.FromMinutes(trialInMinutes));
        return candidate with { Findings = [finding] };
    }

    public static DatacenterCandidate Waiting(string name, int seconds, double rtt = 20) =>
        Dc(name, rtt, free: 0, wait: seconds);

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
