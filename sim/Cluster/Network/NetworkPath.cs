using System.Numerics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster.Network;

/// <summary>The path from one node to another. The fate of message n depends only on the seed, the path and
/// n, so messages of one path do not change the random numbers of another.</summary>
public sealed class NetworkPath
{
    private const long Million = 1_000_000;
    private const int CalmDoublings = 3;

    // A late message holds up its whole stream, so it must not outlast the faults by much.
    private static readonly Duration OutlastsMax = Duration.FromSeconds(10);

    private readonly NetworkOptions _options;
    private readonly ulong _latencySeed;
    private readonly ulong _asideSeed;
    private readonly ulong _fateSeed;
    private readonly long _base;
    private long _asides;
    private ulong _backoffSeed;

    public NetworkPath(int from, int to, string name, Duration least, ulong seed, NetworkOptions options)
    {
        From = from;
        To = to;
        _options = options;
        _base = least.Nanoseconds;
        _latencySeed = Rng.Draw(seed, "latency", name);
        _asideSeed = Rng.Draw(seed, "aside", name);
        _fateSeed = Rng.Draw(seed, "fate", name);
        _backoffSeed = Rng.Draw(seed, "backoff", name) >> 1;
    }

    public int From { get; }

    public int To { get; }

    /// <summary>How many partitions block this path.</summary>
    public int Blocks { get; set; }

    /// <summary>The faults that hamper this path now; null if there are none.</summary>
    public IReadOnlyList<PlannedFault.OfPaths>? Faults { get; set; }

    /// <summary>Until when a narrow path carries earlier messages.</summary>
    public Instant BusyUntil { get; set; } = Instant.Zero;

    /// <summary>Messages sent so far.</summary>
    public long Sent { get; private set; }

    /// <summary>Connections opened so far.</summary>
    public long Dials { get; set; }

    /// <summary>Each pair of datacenters has its own distance.</summary>
    public static Duration LeastLatency(Plan plan, int from, int to)
    {
        var options = plan.Options.Network;
        if (from == to) return options.LocalLatency;
        var pair = (ulong)((Math.Min(from, to) << 16) | Math.Max(from, to));
        return Rng.Stream(plan.Seed, "distance", "", pair)
            .Between(options.WanLatencyMin, options.WanLatencyMax);
    }

    public long NextNumber() => Sent++;

    /// <summary>Random numbers for the pauses between the dials of the sender's next process.</summary>
    public Rng NextBackoffs() => new(_backoffSeed++);

    /// <summary>The time of message n in one direction: the base, typically half as much again, and a tail in
    /// which each doubling is rarer.</summary>
    /// <param name="isCalm">Whether the tail is short.</param>
    public Duration Latency(long n, bool isCalm) => LatencyOf(
        Rng.Mix(_latencySeed ^ (ulong)n),
        isCalm ? Math.Min(CalmDoublings, _options.TailDoublings) : _options.TailDoublings);

    /// <summary>When message n arrives, if it is sent now.</summary>
    public Instant Arrival(long n, bool isCalm, Instant now, Instant faultsEnd) =>
        Instant.Sooner(now + Latency(n, isCalm), Instant.Later(now, faultsEnd) + OutlastsMax);

    /// <summary>The time of a handshake or reset in one direction.</summary>
    public Duration AsideLatency() => LatencyOf(
        Rng.Mix(_asideSeed ^ (ulong)_asides++), _options.TailDoublings);

    /// <summary>A random number for message n and one kind of fate.</summary>
    public ulong Draw(Fate fate, long n) =>
        Rng.Mix(_fateSeed ^ (ulong)(n << 3) ^ (ulong)fate);

    public bool Befalls(Fate fate, long n, int perMillion) =>
        perMillion > 0 && (long)(Draw(fate, n) % Million) < perMillion;

    /// <summary>A random time below the limit for message n.</summary>
    public Duration Wait(Fate fate, long n, Duration limit) => limit.Nanoseconds <= 0
        ? Duration.Zero
        : new Duration((long)(Draw(fate, n) % (ulong)limit.Nanoseconds));

    private Duration LatencyOf(ulong draw, int doublingsMax)
    {
        var doublings = Math.Min(BitOperations.TrailingZeroCount(draw), doublingsMax);
        var share = (long)(draw >> 48);
        return new Duration(_base + (((_base >> 1) * share >> 16) << doublings));
    }
}

/// <summary>What can happen to a message. Each kind has its own random numbers.</summary>
public enum Fate : byte
{
    Loss,
    LossNotice,
    Duplicate,
    DuplicateDelay,
    Reorder,
    ReorderDelay,
    Corrupt,
    Straggle,
}
