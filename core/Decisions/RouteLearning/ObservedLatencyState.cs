using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Observed overhead of a datacenter, as an exponentially weighted mean.</summary>
/// <param name="EwmaMs">In milliseconds.</param>
/// <param name="Variance">In square milliseconds.</param>
/// <param name="LastSequence">Dispatch sequence of the newest sample.</param>
public readonly record struct ObservedLatencyState(
    double EwmaMs, double Variance, long SampleCount, Instant LastUpdate, long LastSequence)
{
    /// <summary>Adds a sample. The first one sets the mean.</summary>
    public ObservedLatencyState With(double sampleMs, double alpha, long sequence, Instant now)
    {
        if (SampleCount == 0) return new(sampleMs, 0, 1, now, sequence);
        var difference = sampleMs - EwmaMs;
        return new(
            EwmaMs + (alpha * difference),
            (1 - alpha) * (Variance + (alpha * difference * difference)),
            SampleCount + 1,
            now,
            sequence);
    }
}
