namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Recent percentiles.</summary>
/// <param name="Samples">How many latencies they include.</param>
public readonly record struct LatencyObservation(double P50Ms, double P95Ms, double P99Ms, long Samples)
{
    private const double NanosecondsPerMs = 1e6;

    public static LatencyObservation Of(TDigest nanoseconds) => new(
        nanoseconds.QuantilePerMillion(500_000) / NanosecondsPerMs,
        nanoseconds.QuantilePerMillion(950_000) / NanosecondsPerMs,
        nanoseconds.QuantilePerMillion(990_000) / NanosecondsPerMs,
        nanoseconds.Count);
}
