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

    /// <summary>The job was late, and no later job has shown yet that the delay lasts.</summary>
    Held,
}

/// <summary>Provides combined latencies.</summary>
public interface IBlendedLatencies
{
    /// <param name="rttMs">The predicted round trip, as an upper confidence bound.</param>
    BlendedLatency GetBlendedLatency(DatacenterName datacenter, double rttMs, Instant now);
}

/// <summary>Learns how much time datacenters add to jobs: from dispatch to result, without waiting for
/// cores and running. These depend on the jobs, not on the datacenter.</summary>
/// <remarks>A restart of a manager, or a pause of this gate, makes all jobs late that are under way. So a
/// late job counts only if the next one that is sent is late too. Two prompt jobs in a row end a delay.
/// </remarks>
[Fingerprinted]
public sealed partial class ObservedLatencyTracker(AdaptiveRoutingConfig config) : IBlendedLatencies
{
    /// <summary>How many datacenters are kept; the least recently updated is dropped.</summary>
    public const int DatacentersMax = 10_000;

    // A mean is rounded when it is told.
    private const double RoundingMs = 0.001;

    private readonly LaneTable<DatacenterName, ObservedLatencyState> _states = new(lanes: 1);

    // The last job of each datacenter, if it was late.
    private readonly SortedMap<string, Sample> _late = [];

    // Those whose last job was prompt.
    private readonly SortedKeys<string> _prompt = [];

    /// <summary>The state of each datacenter, least recently updated first.</summary>
    public IEnumerable<(DatacenterName Datacenter, ObservedLatencyState State)> States => _states.In(0);

    /// <summary>How many samples it has taken itself.</summary>
    public long Lessons { get; private set; }

    /// <summary>Adds the result of a job.</summary>
    /// <param name="added">Time that the datacenter added.</param>
    public ObservationVerdict Observe(RecordedDispatch job, Duration added, Instant now) =>
        Add(job, added.Nanoseconds / 1_000_000.0, now);

    /// <summary>A job that has only begun has taken this long already. That counts if it is news.</summary>
    public void ObserveAtLeast(RecordedDispatch job, Duration added, Instant now)
    {
        var own = GetState(job.Datacenter);
        if (added.Nanoseconds / 1e6 > own.EwmaMs || GetFreshness(own, now) == 0) Observe(job, added, now);
    }

    /// <summary>The datacenter did not answer. That counts as slow.</summary>
    public ObservationVerdict Penalize(RecordedDispatch job, Instant now) => Add(job, measuredMs: null, now);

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
        // The other gate has counted a later job.
        if (told.Samples > own.SampleCount) _late.Remove(told.Datacenter);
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
    private ObservationVerdict Add(RecordedDispatch job, double? measuredMs, Instant now)
    {
        var (name, own) = (job.Datacenter, GetState(job.Datacenter));
        if (job.Sequence < own.LastSequence) return ObservationVerdict.Older;
        var sample = new Sample(
            Math.Clamp(measuredMs ?? config.LatencyCapMs, 0, config.LatencyCapMs), measuredMs is null,
            job.Sequence, now);
        var usualMs = (GetFreshness(own, now) > 0 ? own.EwmaMs : 0) + RoutingScorer.UsualDelayMs;
        var wasPrompt = _prompt.Remove(name.Text);
        if (sample.Ms > usualMs) return AddLate(job, sample);
        _late.Remove(name.Text);
        var isPrompt = sample.Ms <= RoutingScorer.UsualDelayMs;
        if (isPrompt) _prompt.Add(name.Text);
        // Few jobs go to a datacenter that was slow, so its mean would stay high for hours.
        var isOver = isPrompt && wasPrompt && job.Sequence > own.LastSequence;
        Count(name, sample, replaces: isOver && own.EwmaMs > RoutingScorer.UsualDelayMs);
        return ObservationVerdict.Accepted;
    }

    /// <summary>Two late jobs count only as far as they agree.</summary>
    private ObservationVerdict AddLate(RecordedDispatch job, Sample sample)
    {
        var name = job.Datacenter;
        if (!_late.TryGetValue(name.Text, out var last) || sample.At - last.At >= config.MaxStaleness)
        {
            _late[name.Text] = sample;
            return ObservationVerdict.Held;
        }

        if (!last.IsCounted && (last.Sequence == job.Sequence || job.At < last.At))
        {
            if (last.Sequence == job.Sequence) _late[name.Text] = sample with { At = last.At };
            return ObservationVerdict.Held;
        }

        _late[name.Text] = sample with { IsCounted = true };
        var agreed = sample with
        {
            Ms = Math.Min(sample.Ms, last.Ms),
            IsSilence = sample.IsSilence && last.IsSilence,
        };
        if (!last.IsCounted) Count(name, agreed with { Sequence = last.Sequence });
        Count(name, agreed);
        return ObservationVerdict.Accepted;
    }

    private void Count(DatacenterName datacenter, Sample sample, bool replaces = false)
    {
        var own = GetState(datacenter);
        // An old mean counts less, or a rare job could not correct it. A forgotten one earns no trust.
        var freshness = GetFreshness(own, sample.At);
        if (freshness == 0) own = default;
        var weight = replaces ? 1 : config.EwmaAlpha + ((1 - config.EwmaAlpha) * (1 - freshness));
        var state = own.With(sample.Ms, weight, sample.Sequence, sample.At);
        var isStillPenalized = own.IsPenalized && state.EwmaMs > 2 * sample.Ms;
        state = state with { IsPenalized = sample.IsSilence || isStillPenalized };
        // A job can tell twice: by its reservation, and by its result.
        var isSameJob = own.SampleCount > 0 && sample.Sequence == own.LastSequence;
        Put(datacenter, isSameJob ? state with { SampleCount = own.SampleCount } : state);
        Lessons++;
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

    /// <param name="Sequence">Of its dispatch.</param>
    private readonly record struct Sample(double Ms, bool IsSilence, long Sequence, Instant At)
    {
        public bool IsCounted { get; init; }
    }
}
