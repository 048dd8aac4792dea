using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Predicted and observed latency of a datacenter, combined by the weight of the
/// observations.</summary>
/// <param name="Confidence">Weight of the observations, from 0 to 1.</param>
public readonly record struct BlendedLatency(double BlendedMs, double ObservedMs, double Confidence)
{
    /// <summary>How many jobs were observed.</summary>
    public long Samples { get; init; }
}

public enum ObservationVerdict : byte
{
    Accepted,

    /// <summary>A sample of a later dispatch was already counted.</summary>
    Older,
}

/// <summary>Provides combined latencies.</summary>
public interface IBlendedLatencies
{
    /// <param name="rttMs">The predicted round trip, as an upper confidence bound.</param>
    BlendedLatency GetBlendedLatency(DatacenterName datacenter, double rttMs, Instant now);
}

/// <summary>Learns how much time datacenters add to jobs: from dispatch to result, minus the time for which
/// the datacenter had the job.</summary>
/// <remarks>Waiting for cores and running do not count. They depend on the jobs, not on the
/// datacenter.</remarks>
[Fingerprinted]
public sealed partial class ObservedLatencyTracker(AdaptiveRoutingConfig config) : IBlendedLatencies
{
    /// <summary>How many datacenters are kept; the least recently updated is dropped.</summary>
    public const int DatacentersMax = 10_000;

    private readonly LaneTable<DatacenterName, ObservedLatencyState> _states = new(lanes: 1);

    /// <summary>The state of each datacenter, least recently updated first.</summary>
    public IEnumerable<(DatacenterName Datacenter, ObservedLatencyState State)> States => _states.In(0);

    /// <summary>Adds the result of a job.</summary>
    /// <param name="sequence">Rises with every dispatch.</param>
    /// <param name="added">Time that the datacenter added.</param>
    public ObservationVerdict Observe(
        DatacenterName datacenter, long sequence, Duration added, Instant now) =>
        Add(datacenter, sequence, added.Nanoseconds / 1_000_000.0, now);

    /// <summary>The datacenter did not answer. That counts as slow.</summary>
    public ObservationVerdict Penalize(DatacenterName datacenter, long sequence, Instant now) =>
        Add(datacenter, sequence, config.LatencyCapMs, now);

    /// <summary>Weight of the observations, from 0 to 1.</summary>
    public double ConfidenceIn(DatacenterName datacenter, Instant now) =>
        _states.Find(datacenter) is var slot and >= 0 ? ConfidenceIn(_states.ValueAt(slot), now) : 0;

    /// <summary>How many samples a datacenter has.</summary>
    public long SamplesIn(DatacenterName datacenter) =>
        _states.Find(datacenter) is var slot and >= 0 ? _states.ValueAt(slot).SampleCount : 0;

    /// <inheritdoc/>
    public BlendedLatency GetBlendedLatency(DatacenterName datacenter, double rttMs, Instant now)
    {
        var slot = _states.Find(datacenter);
        if (slot < 0) return new BlendedLatency(rttMs, 0, 0);
        ref readonly var state = ref _states.ValueAt(slot);
        var confidence = ConfidenceIn(state, now);
        var blended = (confidence * state.EwmaMs) + ((1 - confidence) * rttMs);
        // Rounding must not move the result outside of the two values.
        var (low, high) = state.EwmaMs < rttMs ? (state.EwmaMs, rttMs) : (rttMs, state.EwmaMs);
        return new(Math.Clamp(blended, low, high), state.EwmaMs, confidence) { Samples = state.SampleCount };
    }

    public void CheckInvariants()
    {
        _states.CheckInvariants();
        Invariant.Holds(_states.Count <= DatacentersMax);
        foreach (var (_, state) in _states.In(0))
        {
            Invariant.Holds(state.EwmaMs >= 0 && state.EwmaMs < config.LatencyCapMs + 1);
            Invariant.Holds(state.Variance >= 0 && state.SampleCount > 0);
        }
    }

    private ObservationVerdict Add(DatacenterName datacenter, long sequence, double sampleMs, Instant now)
    {
        var slot = _states.Find(datacenter);
        if (slot >= 0 && sequence <= _states.ValueAt(slot).LastSequence) return ObservationVerdict.Older;
        if (slot < 0)
        {
            if (_states.Count == DatacentersMax) _states.Remove(_states.OldestIn(0));
            slot = _states.Add(datacenter, default, 0);
        }

        // Otherwise one new sample would bring back all trust in what was forgotten.
        if (now - _states.ValueAt(slot).LastUpdate >= config.MaxStaleness) _states.ValueAt(slot) = default;
        var counted = Math.Clamp(sampleMs, 0, config.LatencyCapMs);
        _states.ValueAt(slot) = _states.ValueAt(slot).With(counted, config.EwmaAlpha, sequence, now);
        _states.Move(slot, 0);
        return ObservationVerdict.Accepted;
    }

    private double ConfidenceIn(in ObservedLatencyState state, Instant now)
    {
        if (!config.IsEnabled) return 0;
        var age = now - state.LastUpdate;
        if (age >= config.MaxStaleness) return 0;
        var freshness = 1 - ((double)Math.Max(0, age.Nanoseconds) / config.MaxStaleness.Nanoseconds);
        return Math.Min(1, (double)state.SampleCount / config.MinSamples) * freshness;
    }
}
