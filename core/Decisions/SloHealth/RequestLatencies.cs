using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Recent latencies in a datacenter by request, for jobs with targets. Only the datacenter's primary
/// keeps them.</summary>
[Fingerprinted]
public sealed partial class RequestLatencies(SloConfig config)
    : IMachine<LatencyInput, LatencyEffect, BucketVerdict>
{
    // The current bucket may have started in the last window.
    private const int WindowsMin = 2;

    private readonly SortedMap<string, Request> _requests = [];

    // For all requests together.
    [NotInFingerprint("follows from _requests")]
    private int _owners;

    /// <summary>It has no timers: old windows are dropped when a heartbeat is due.</summary>
    public Instant NextDeadline => Instant.Never;

    public BucketVerdict Step(LatencyInput input, Instant now, Outbox<LatencyEffect> outbox)
    {
        if (!config.IsEnabled) return BucketVerdict.Accepted;
        switch (input)
        {
            case LatencyInput.Measured measured:
                var verdict = OnMeasured(measured, now);
                if (verdict == BucketVerdict.Full)
                    outbox.Emit(new LatencyEffect.TellDropped(measured.Attempt));
                return verdict;
            case LatencyInput.HeartbeatDue:
                outbox.Emit(new LatencyEffect.TellGates(Report(now)));
                return BucketVerdict.Accepted;
            default:
                throw new UnreachableException($"unhandled {input}");
        }
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_owners <= SloLimits.OwnersMax);
        Invariant.Holds(_owners == _requests.Values.Sum(request => request.Recent.Owners));
        foreach (var request in _requests.Values) request.Recent.CheckInvariants();
    }

    private BucketVerdict OnMeasured(LatencyInput.Measured measured, Instant now)
    {
        var ((slot, workflow, attempt), request, wanted, revision, bucket) = measured;
        var target = config.Target.With(wanted.P50Ms, wanted.P95Ms, wanted.P99Ms);
        if (target.IsNone || bucket.Latency.Count == 0) return BucketVerdict.Accepted;

        var owner = new LatencyOwner(slot.Job, slot.Slot, slot.Epoch, workflow);
        if (_owners == SloLimits.OwnersMax) Forget(now);
        _requests.TryGetValue(request, out var known);
        if (_owners == SloLimits.OwnersMax && known?.Recent.Knows(owner) != true) return BucketVerdict.Full;
        if (known is null)
            _requests.Add(request, known = new Request(new WindowedDigest<LatencyOwner>(config)));
        known.Want(target, config.EvaluationWindow, now);
        var before = known.Recent.Owners;
        var verdict = known.Recent.Put(owner, attempt, revision, bucket, now);
        _owners += known.Recent.Owners - before;
        return verdict;
    }

    private DatacenterSlo Report(Instant now)
    {
        Forget(now);
        var all = new TDigest(config.TDigestDelta, config.TDigestMaxUnmerged);
        var ratios = new List<SloRatios>();
        var told = new List<(long Count, string Name, Request Request)>();
        foreach (var (name, request) in _requests)
        {
            var recent = request.Recent.Recent(now);
            if (recent.Count == 0) continue;
            all.Merge(recent);
            ratios.Add(SloRatios.Of(LatencyObservation.Of(recent), request.Target));
            told.Add((recent.Count, name, request));
        }

        var score = SloComplianceScore.Of(SloRatios.Mean(ratios), config);
        return new DatacenterSlo(
            SloSummary.Of(LatencyObservation.Of(all), score),
            [
                .. told.OrderByDescending(one => one.Count).Take(SloLimits.RequestsMax)
                    .Select(one => Newest(one.Name, one.Request, now)),
            ]);
    }

    /// <summary>Uses only as many recent windows as needed, so that datacenters are compared for the same
    /// time.</summary>
    private RequestLatency Newest(string name, Request request, Instant now)
    {
        var newest = 1;
        while (request.Recent.Recent(newest, now).Count == 0) newest++;
        var oldest = Math.Min(WindowsMin, config.WindowsJudged);
        while (oldest < config.WindowsJudged
            && request.Recent.Recent(oldest, now).Count < config.MinSampleCount) oldest++;
        return RequestLatency.Of(
            name, request.Target, LatencyObservation.Of(request.Recent.Recent(oldest, now)),
            from: config.WindowDuration * oldest, until: config.WindowDuration * (newest - 1));
    }

    private void Forget(Instant now)
    {
        List<string>? gone = null;
        foreach (var (name, request) in _requests)
        {
            var before = request.Recent.Owners;
            request.Recent.Forget(now);
            _owners += request.Recent.Owners - before;
            if (request.Recent.IsEmpty) (gone ??= []).Add(name);
        }

        if (gone is null) return;
        foreach (var name in gone) _requests.Remove(name);
    }

    [Fingerprinted]
    private sealed partial class Request(WindowedDigest<LatencyOwner> recent)
    {
        private LatencySlo _current;
        private LatencySlo _previous;
        private Instant _currentUntil;

        public WindowedDigest<LatencyOwner> Recent { get; } = recent;

        /// <summary>The strictest target of its recent jobs.</summary>
        public LatencySlo Target => _current.Strictest(_previous);

        /// <summary>The target counts for one to two periods.</summary>
        public void Want(LatencySlo target, Duration period, Instant now)
        {
            if (now >= _currentUntil) (_previous, _current, _currentUntil) = (_current, target, now + period);
            else _current = _current.Strictest(target);
        }
    }
}
