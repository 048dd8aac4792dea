using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Observed overhead of a datacenter, as an exponentially weighted mean.</summary>
/// <param name="EwmaMs">In milliseconds.</param>
/// <param name="Variance">In square milliseconds.</param>
/// <param name="LastSequence">Dispatch sequence of the newest sample.</param>
public readonly record struct ObservedLatencyState(
    double EwmaMs, double Variance, long SampleCount, Instant LastUpdate, long LastSequence)
{
    /// <summary>Whether the mean comes mostly from dispatches without an answer, so nobody measured it.
    /// </summary>
    public bool IsPenalized { get; init; }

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

/// <summary>What one gate tells another of a datacenter's overhead.</summary>
/// <param name="Samples">Each gate counts on from what it has heard, so more samples are newer.</param>
/// <param name="Age">Of the newest sample.</param>
[Encoded]
public sealed partial record SharedDelay(
    [Field(1, Max = CapacityLimits.NameLengthMax)] string Datacenter,
    [Field(2, Max = SharedDelay.NanosecondsMax)] Duration Mean,
    [Field(3, Min = 1, Max = long.MaxValue / 2)] long Samples,
    [Field(4, Max = SharedDelay.NanosecondsMax)] Duration Age)
{
    /// <inheritdoc cref="ObservedLatencyState.IsPenalized"/>
    [Field(5)]
    public bool IsPenalized { get; init; }

    private const long NanosecondsMax = 86_400_000_000_000;
}
