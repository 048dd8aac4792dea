namespace Hyperscale.Det.Results.Measurement;

/// <summary>How a metric has changed from one run to another. Later values outweigh earlier
/// ones.</summary>
public enum ChangeVerdict : byte
{
    /// <summary>A run has too few measurements.</summary>
    Unknown,

    WithinNoise,
    Better,

    /// <summary>Worse by more than noise, but not by more than the tolerance.</summary>
    Tolerated,

    Worse,
}

/// <summary>The requests of a run, or of a part of it such as a step.</summary>
/// <param name="Timed">How many have a latency.</param>
/// <param name="Latencies">Known points of their distribution, by rising rank from 0 to 1.</param>
public sealed record RunSample(
    long Requests, long Errors, long Timed, IReadOnlyList<(double Rank, double Ms)> Latencies)
{
    /// <summary>The share of its requests that the same part of an equal run may not have: a stage is cut
    /// out of whole intervals.</summary>
    public double Blur { get; init; }

    /// <summary>By which share two equal latencies can differ in its buckets.</summary>
    public double Coarseness { get; init; }

    /// <summary>The latency at this rank is no lower.</summary>
    internal double AtLeast(double rank) => Latencies.LastOrDefault(point => point.Rank <= rank).Ms;

    /// <summary>The latency at this rank is no higher.</summary>
    internal double AtMost(double rank) =>
        Latencies.FirstOrDefault(one => one.Rank >= rank, Latencies[^1]).Ms;
}

/// <summary>Decides whether a run is worse than its baseline: by more than a share, and by more than
/// noise.</summary>
/// <remarks>Noise follows from the numbers of requests, the length of the run, and the baseline's own ups and
/// downs. Those of the new run never count, or damage would excuse itself.</remarks>
/// <param name="tolerance">A share of the baseline's value: 0.1 is 10%.</param>
/// <param name="seconds">Length of the new run.</param>
/// <param name="comparisons">How many metrics are compared in all. Each is a chance for a false
/// alarm.</param>
public sealed class BaselineChange(BaselineNoise noise, double tolerance, double seconds, int comparisons)
{
    // Less is of no use to anybody, however sure it is.
    private const double ShareMin = 0.01;

    // The same machine differs this much from one minute to the next.
    private const double MillisecondsMin = 1;

    // Machines stall now and then. A run of 10 s may lose half a second to that, and a longer one a smaller
    // share.
    private const double StallsInOneSecond = 0.16;

    private const double NaturalOfBinaryLog = 0.693;

    // Keeps the chance of any false alarm near 1 in 400, however many metrics there are.
    private readonly double _standardErrors =
        Math.Sqrt(2 * NaturalOfBinaryLog * (long.Log2(40L * Math.Max(1, comparisons)) + 0.5));

    /// <summary>The verdict on a whole run: that of the metric that did worst.</summary>
    public static ChangeVerdict Worst(IEnumerable<ChangeVerdict> metrics) =>
        metrics.DefaultIfEmpty(ChangeVerdict.Unknown).Max();

    /// <summary>Whether a run with this verdict fails. Like a threshold, it must not pass without
    /// numbers.</summary>
    public static bool Fails(ChangeVerdict run) => run is ChangeVerdict.Worse or ChangeVerdict.Unknown;

    /// <param name="rank">Of a percentile that both samples know: 0.95 for p95.</param>
    public ChangeVerdict OfLatency(double rank, RunSample before, RunSample after)
    {
        if (before.Timed == 0 || after.Timed == 0) return ChangeVerdict.Unknown;
        var chance = Chance(before.Timed, after.Timed);
        var (lowest, highest) = (Moved(rank, -chance), Moved(rank, chance));
        if (lowest == 0) return ChangeVerdict.Unknown;

        var was = before.AtLeast(rank);
        var stalled = Math.Max(StallsInOneSecond / Math.Sqrt(seconds), after.Blur);
        var drift = Math.Max(_standardErrors * noise.Latency, Math.Max(ShareMin, after.Coarseness));
        var margin = Math.Max(drift * was, MillisecondsMin);
        // The latency at the rank if all stalls had hit the slowest requests.
        var now = after.AtLeast(rank * (1 - stalled));
        if (after.AtLeast(lowest * (1 - stalled)) > was && now > was + margin)
            return now > was * (1 + tolerance) ? ChangeVerdict.Worse : ChangeVerdict.Tolerated;
        return after.AtMost(highest + ((1 - highest) * stalled)) < was - margin
            ? ChangeVerdict.Better
            : ChangeVerdict.WithinNoise;
    }

    public ChangeVerdict OfErrors(RunSample before, RunSample after)
    {
        if (before.Requests == 0 || after.Requests == 0) return ChangeVerdict.Unknown;
        var (was, now) = ((double)before.Errors / before.Requests, (double)after.Errors / after.Requests);
        // Errors that come in bursts say less than as many single ones.
        var bursts = before.Errors == 0 ? 1 : noise.ErrorsInBurst;
        var chance = Chance(before.Requests / bursts, after.Requests / bursts);
        var blur = noise.HasErrors ? after.Blur : 0;
        if (now > Moved(was, chance) + blur)
            return now > was * (1 + tolerance) ? ChangeVerdict.Worse : ChangeVerdict.Tolerated;
        return now < Moved(was, -chance) - blur ? ChangeVerdict.Better : ChangeVerdict.WithinNoise;
    }

    /// <param name="was">Requests a second in the baseline.</param>
    /// <param name="chance">By how much equal runs can differ; null for the noise of requests.</param>
    public ChangeVerdict OfThroughput(double was, double now, double? chance = null)
    {
        var margin =
            Math.Max(ShareMin * was, chance ?? (_standardErrors * noise.Throughput) + noise.OneInterval);
        if (Math.Abs(now - was) <= margin) return ChangeVerdict.WithinNoise;
        if (now > was) return ChangeVerdict.Better;
        return was - now > tolerance * was ? ChangeVerdict.Worse : ChangeVerdict.Tolerated;
    }

    // How far the shares of two samples can be apart by chance, as an angle. On that scale the variance does
    // not depend on the share, so it also holds near 0 and 1.
    private double Chance(double first, double second) =>
        _standardErrors / 2 * Math.Sqrt((1 / first) + (1 / second));

    // A share is the square of a sine. The series gives the same bits on every processor.
    private static double Moved(double share, double angle)
    {
        if (Math.Abs(angle) >= Math.PI / 2) return angle > 0 ? 1 : 0;
        var square = angle * angle;
        var sine = Math.Clamp(angle * (1 - (square / 6) + (square * square / 120)), -1, 1);
        var (cosine, part, rest) = (Math.Sqrt(1 - (sine * sine)), Math.Sqrt(share), Math.Sqrt(1 - share));
        var moved = Math.Max(0, (part * cosine) + (rest * sine));
        return rest * cosine < part * sine ? 1 : Math.Min(1, moved * moved);
    }
}
