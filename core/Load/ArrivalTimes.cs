using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load;

/// <summary>When the runs of a rate are due: with a constant rate, number i at start + i / rate.</summary>
/// <param name="RateMillis">Runs in 1000 seconds.</param>
/// <param name="Curve">How the rate changes; null for a constant one.</param>
public readonly record struct ArrivalTimes(long RateMillis, Instant Start, LoadCurve? Curve = null)
{
    private const long RateUnitNanoseconds = 1_000_000_000_000;

    public Instant DueAt(long arrival)
    {
        if (Curve is not null) return Curve.DueAt(arrival) is { } due ? Start + due : Instant.Never;
        // Rounded up, so that CountAt has it at that instant.
        var scaled = ((Int128)arrival * RateUnitNanoseconds) + RateMillis - 1;
        return Start + new Duration((long)(scaled / RateMillis));
    }

    /// <summary>How many are due at an instant or before it.</summary>
    public long CountAt(Instant at)
    {
        if (at < Start) return 0;
        return Curve?.CountAt(at - Start)
            ?? (long)((Int128)(at - Start).Nanoseconds * RateMillis / RateUnitNanoseconds) + 1;
    }

    public long CountBefore(Instant at) => CountAt(at - new Duration(1));
}
