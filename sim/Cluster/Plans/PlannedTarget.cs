using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>A target that all datacenters load.</summary>
/// <param name="Host">Host name in its URLs.</param>
/// <param name="RequestsPerSecondMax">Its capacity. Of the requests above it, half get an error and half no
/// answer.</param>
/// <param name="SaturatedTimes">How many times slower it is at its capacity; 1 if it never slows
/// down.</param>
/// <param name="LatencyPerThousand">Its latencies, in thousandths of normal.</param>
/// <param name="ErrorsPerThousand">How many requests always get an error.</param>
/// <param name="Distances">Datacenters that are far away from it.</param>
/// <param name="Spells">Times in which it has problems.</param>
public sealed record PlannedTarget(
    string Host,
    long RequestsPerSecondMax,
    int SaturatedTimes,
    int LatencyPerThousand,
    int ErrorsPerThousand,
    IReadOnlyList<TargetDistance> Distances,
    IReadOnlyList<TargetSpell> Spells)
{
    public const string StandardHost = "target.test";

    /// <summary>Near to all datacenters, without problems, and with enough capacity for any load.</summary>
    public static readonly PlannedTarget Standard = new(
        StandardHost, RequestsPerSecondMax: 1_000_000_000, SaturatedTimes: 1, LatencyPerThousand: 1000,
        ErrorsPerThousand: 0, [], []);
}

/// <param name="RoundTrip">Added to every latency from there.</param>
public sealed record TargetDistance(string Datacenter, Duration RoundTrip);

/// <summary>A time in which a target has problems for everyone.</summary>
/// <param name="Times">How many times slower it is; at least 1.</param>
/// <param name="ErrorsPerThousand">How many requests get an error.</param>
/// <param name="UnansweredPerThousand">How many requests get no answer.</param>
public sealed record TargetSpell(
    Duration At, Duration Until, int Times, int ErrorsPerThousand, int UnansweredPerThousand);
