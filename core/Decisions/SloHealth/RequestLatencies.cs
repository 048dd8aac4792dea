using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Sums up the recent latencies of a datacenter's jobs that have an <c>slo</c>. Only the
/// datacenter's primary keeps them.</summary>
[Fingerprinted]
public sealed partial class RequestLatencies(SloConfig config)
    : IMachine<LatencyInput, LatencyEffect, LatencyVerdict>
{
    private readonly SortedMap<string, Request> _requests = [];

    /// <summary>It has no timers: old windows are dropped when a heartbeat is due.</summary>
    public Instant NextDeadline => Instant.Never;

    public LatencyVerdict Step(LatencyInput input, Instant now, Outbox<LatencyEffect> outbox)
    {
        if (!config.IsEnabled) return LatencyVerdict.Accepted;
        switch (input)
        {
            case LatencyInput.Measured measured:
                return OnMeasured(measured, now);
            case LatencyInput.HeartbeatDue:
                outbox.Emit(new LatencyEffect(Report(now)));
                return LatencyVerdict.Accepted;
            default:
                throw new UnreachableException($"unhandled {input}");
        }
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_requests.Count <= SloLimits.RequestsKeptMax);
        foreach (var request in _requests.Values) request.Recent.CheckInvariants();
    }

    private LatencyVerdict OnMeasured(LatencyInput.Measured measured, Instant now)
    {
        var (name, wanted, succeeded) = measured;
        var target = config.Target.With(wanted.P50Ms, wanted.P95Ms, wanted.P99Ms);
        if (succeeded.IsEmpty || target.IsNone) return LatencyVerdict.Accepted;
        if (!_requests.TryGetValue(name, out var request))
        {
            if (_requests.Count == SloLimits.RequestsKeptMax) return LatencyVerdict.Full;
            _requests.Add(name, request = new Request(new RequestWindows(config)));
        }

        request.Want(target, config.EvaluationWindow, now);
        request.Recent.Add(succeeded, now);
        return LatencyVerdict.Accepted;
    }

    private DatacenterSlo Report(Instant now)
    {
        foreach (var request in _requests.Values) request.Recent.Forget(now);
        foreach (var (name, _) in _requests.Where(one => one.Value.Recent.IsEmpty).ToList())
            _requests.Remove(name);
        var all = new TDigest(config.TDigestDelta, config.TDigestMaxUnmerged);
        var ratios = new List<SloRatios>();
        foreach (var request in _requests.Values)
        {
            var recent = request.Recent.All.ToDigest();
            all.Merge(recent);
            ratios.Add(SloRatios.Of(LatencyObservation.Of(recent), request.Target));
        }

        var score = SloComplianceScore.Of(SloRatios.Mean(ratios), config);
        return new DatacenterSlo(SloSummary.Of(LatencyObservation.Of(all), score));
    }

    [Fingerprinted]
    private sealed partial class Request(RequestWindows recent)
    {
        private LatencySlo _current;
        private LatencySlo _previous;
        private Instant _currentUntil;

        public RequestWindows Recent { get; } = recent;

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
