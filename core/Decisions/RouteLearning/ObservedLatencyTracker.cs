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

    /// <summary>Since the last of them.</summary>
    public Duration Age { get; init; }

    /// <inheritdoc cref="ObservedLatencyState.IsPenalized"/>
    public bool IsPenalized { get; init; }
}

public enum ObservationVerdict : byte
{
    Accepted,

    /// <summary>A later sample was already counted.</summary>
    Older,
}

/// <summary>Provides combined latencies.</summary>
public interface IBlendedLatencies
{
    /// <param name="rttMs">The predicted round trip, as an upper confidence bound.</param>
    BlendedLatency GetBlendedLatency(DatacenterName datacenter, double rttMs, Instant now);
}

/// <summary>Learns how much time datacenters add to jobs: from dispatch to result, without waiting for
/// cores and running. These depend on the jobs, not on the datacenter.</summary>
[Fingerprinted]
public sealed partial class ObservedLatencyTracker(AdaptiveRoutingConfig config) : IBlendedLatencies
{
    /// <summary>How many datacenters are kept; the least recently updated is dropped.</summary>
    public const int DatacentersMax = 10_000;

    // A mean is rounded when it is told.
    private const double RoundingMs = 0.001;

    private readonly LaneTable<DatacenterName, ObservedLatencyState> _states = new(lanes: 1);

    /// <summary>The state of each datacenter, least recently updated first.</summary>
    public IEnumerable<(DatacenterName Datacenter, ObservedLatencyState State)> States => _states.In(0);

    /// <summary>How many samples it has taken itself.</summary>
    public long Lessons { get; private set; }

    /// <summary>Adds the result of a job.</summary>
    /// <param name="sequence">Rises with every dispatch.</param>
    /// <param name="added">Time that the datacenter added.</param>
    public ObservationVerdict Observe(
        DatacenterName datacenter, long sequence, Duration added, Instant now) =>
        Add(datacenter, sequence, added.Nanoseconds / 1_000_000.0, now);

    /// <summary>A job that has only begun has taken this long already. That counts if it is news.</summary>
    public void ObserveAtLeast(DatacenterName datacenter, long sequence, Duration added, Instant now)
    {
        var own = GetState(datacenter);
        if (added.Nanoseconds / 1e6 > own.EwmaMs || GetFreshness(own, now) == 0)
            Observe(datacenter, sequence, added, now);
    }

    /// <summary>The datacenter did not answer. That counts as slow.</summary>
    public ObservationVerdict Penalize(DatacenterName datacenter, long sequence, Instant now) =>
        Add(datacenter, sequence, measuredMs: null, now);

    /// <summary>Weight of the observations, from 0 to 1.</summary>
    public double ConfidenceIn(DatacenterName datacenter, Instant now) =>
        ConfidenceIn(GetState(datacenter), now);

    /// <summary>How many samples a datacenter has.</summary>
    public long SamplesIn(DatacenterName datacenter) => GetState(datacenter).SampleCount;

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
        return new(Math.Clamp(blended, low, high), state.EwmaMs, confidence)
        {
            Samples = state.SampleCount,
            Age = now - state.LastUpdate,
            IsPenalized = state.IsPenalized,
        };
    }

    /// <summary>What the other gates should know.</summary>
    public IEnumerable<SharedDelay> Share(Instant now) =>
        from one in States
        where ConfidenceIn(one.State, now) > 0
        select new SharedDelay(
            one.Datacenter.Text, new Duration((long)(one.State.EwmaMs * 1e6)), one.State.SampleCount,
            now - one.State.LastUpdate)
        {
            IsPenalized = one.State.IsPenalized,
        };

    /// <summary>Takes what another gate has learned, if that is newer. If two gates have learned at the same
    /// time, the longer delay wins, so that they agree.</summary>
    public ObservationVerdict Merge(SharedDelay told, Instant now)
    {
        var name = DatacenterName.Of(told.Datacenter);
        var own = GetState(name);
        var meanMs = Math.Min(told.Mean.Nanoseconds / 1e6, config.LatencyCapMs);
        var isNewer = ConfidenceIn(own, now) == 0 || told.Samples > own.SampleCount
            || (told.Samples == own.SampleCount && meanMs > own.EwmaMs + RoundingMs);
        if (!isNewer || told.Age >= config.MaxStaleness) return ObservationVerdict.Older;
        Put(name, own with
        {
            EwmaMs = meanMs,
            SampleCount = told.Samples,
            LastUpdate = now - told.Age,
            IsPenalized = told.IsPenalized,
        });
        return ObservationVerdict.Accepted;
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

    /// <param name="measuredMs">Null if no answer came.</param>
    private ObservationVerdict Add(DatacenterName datacenter, long sequence, double? measuredMs, Instant now)
    {
        var own = GetState(datacenter);
        if (sequence < own.LastSequence) return ObservationVerdict.Older;
        // An old mean counts less, or a rare job could not correct it. A forgotten one earns no trust.
        var freshness = GetFreshness(own, now);
        if (freshness == 0) own = default;
        var weight = config.EwmaAlpha + ((1 - config.EwmaAlpha) * (1 - freshness));
        var sampleMs = Math.Clamp(measuredMs ?? config.LatencyCapMs, 0, config.LatencyCapMs);
        var state = own.With(sampleMs, weight, sequence, now);
        var isStillPenalized = own.IsPenalized && state.EwmaMs > 2 * sampleMs;
        state = state with { IsPenalized = measuredMs is null || isStillPenalized };
        // A job can tell twice: by its reservation, and by its result.
        var isSameJob = own.SampleCount > 0 && sequence == own.LastSequence;
        Put(datacenter, isSameJob ? state with { SampleCount = own.SampleCount } : state);
        Lessons++;
        return ObservationVerdict.Accepted;
    }

    private ObservedLatencyState GetState(DatacenterName datacenter) =>
        _states.Find(datacenter) is var slot and >= 0 ? _states.ValueAt(slot) : default;

    private void Put(DatacenterName datacenter, ObservedLatencyState state)
    {
        _states.Remove(datacenter);
        if (_states.Count == DatacentersMax) _states.Remove(_states.OldestIn(0));
        _states.Add(datacenter, state, 0);
    }

    private double ConfidenceIn(in ObservedLatencyState state, Instant now) => config.IsEnabled
        ? Math.Min(1, (double)state.SampleCount / config.MinSamples) * GetFreshness(state, now)
        : 0;

    private double GetFreshness(in ObservedLatencyState state, Instant now) => Math.Clamp(
        1 - ((double)(now - state.LastUpdate).Nanoseconds / config.MaxStaleness.Nanoseconds), 0, 1);
}
