using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Loads;

/// <summary>When the requests of a rate are due: with a constant rate, number i at
/// start + i / rate.</summary>
/// <param name="RateMillis">Requests in 1000 seconds.</param>
/// <param name="Curve">How the rate changes; null for a constant one.</param>
public readonly record struct ArrivalTimes(long RateMillis, long Start, LoadCurve? Curve = null)
{
    private const long RateUnitNanoseconds = 1_000_000_000_000;

    /// <summary><see cref="long.MaxValue"/> if it never is.</summary>
    public long DueAt(long arrival)
    {
        if (Curve is null) return Start + (long)((Int128)arrival * RateUnitNanoseconds / RateMillis);
        return Curve.DueAt(arrival) is { } due ? Start + due.Nanoseconds : long.MaxValue;
    }

    /// <summary>How many are due at an instant or before it.</summary>
    public long CountAt(long instant)
    {
        if (instant < Start) return 0;
        return Curve?.CountAt(new Duration(instant - Start))
            ?? (long)((Int128)(instant - Start) * RateMillis / RateUnitNanoseconds) + 1;
    }
}
