using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Recent latencies and failures in a datacenter by request. Only the datacenter's primary keeps
/// them.</summary>
/// <remarks>Gates compare the short batches of all jobs. The windows of jobs with targets give the summary.
/// </remarks>
[Fingerprinted]
public sealed partial class RequestLatencies(SloConfig config)
    : IMachine<LatencyInput, LatencyEffect, LatencyVerdict>
{
    // A few heartbeats, in case some are lost.
    private static readonly Duration BatchKeptFor = Duration.FromSeconds(30);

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
        var (name, wanted, succeeded, failed, length) = measured;
        if (succeeded.Count + failed == 0) return LatencyVerdict.Accepted;
        if (!_requests.TryGetValue(name, out var request))
        {
            if (_requests.Count == SloLimits.RequestsKeptMax) return LatencyVerdict.Full;
            _requests.Add(name, request = new Request(new RequestWindows(config)));
        }

        request.Add(measured, new Batch(succeeded, failed, now - length, now), config);
        var target = wanted is var (p50, p95, p99) ? config.Target.With(p50, p95, p99) : LatencySlo.None;
        if (target.IsNone) return LatencyVerdict.Accepted;
        request.Want(target, config.EvaluationWindow, now);
        request.Recent.Add(succeeded, now);
        return LatencyVerdict.Accepted;
    }

    private DatacenterSlo Report(Instant now)
    {
        foreach (var request in _requests.Values) request.Recent.Forget(now);
        foreach (var (name, _) in _requests
            .Where(one => one.Value.Recent.IsEmpty && now - one.Value.Newest.Until > BatchKeptFor).ToList())
            _requests.Remove(name);
        var all = new TDigest(config.TDigestDelta, config.TDigestMaxUnmerged);
        var ratios = new List<SloRatios>();
        foreach (var request in _requests.Values.Where(one => !one.Recent.IsEmpty))
        {
            var recent = request.Recent.All.ToDigest();
            all.Merge(recent);
            ratios.Add(SloRatios.Of(LatencyObservation.Of(recent), request.Target));
        }

        var score = SloComplianceScore.Of(SloRatios.Mean(ratios), config);
        return new DatacenterSlo(
            SloSummary.Of(LatencyObservation.Of(all), score),
            [
                .. _requests.OrderByDescending(one =>
                    (now - one.Value.Newest.Until <= BatchKeptFor, one.Value.Newest.Rate))
                    .Take(SloLimits.RequestsMax).Select(one => one.Value.Tell(one.Key, config, now)),
            ]);
    }

    /// <param name="Succeeded">Errors can be fast, so only successes have a latency.</param>
    [Fingerprinted]
    private sealed partial record Batch(LatencyDigest Succeeded, long Failed, Instant From, Instant Until)
    {
        public long Count => Succeeded.Count + Failed;

        public double Rate => (double)Count / Math.Max(1000, (Until - From).Milliseconds);
    }

    [Fingerprinted]
    private sealed partial class Request(RequestWindows recent)
    {
        private (string? Script, long Work) _sender;

        // Whether a heartbeat has told the newest batch as a whole one.
        private bool _isTold;
        private LatencySlo _current;
        private LatencySlo _previous;
        private Instant _currentUntil;

        public RequestWindows Recent { get; } = recent;

        public Batch Newest { get; private set; } = new(LatencyDigest.Empty, 0, Instant.Zero, Instant.Zero);

        /// <summary>The strictest target of its recent jobs.</summary>
        public LatencySlo Target => Recent.IsEmpty ? LatencySlo.None : _current.Strictest(_previous);

        /// <summary>A pause in the load begins a new batch too.</summary>
        public void Add(LatencyInput.Measured measured, Batch more, SloConfig config)
        {
            var goesOn = more.From <= Newest.Until + SloLimits.BatchMin && Newest.Count > 0;
            Newest = !goesOn ? more
                // A rare request is not in every report, and its load has not paused for that.
                : _isTold ? more with { From = Newest.Until }
                : new(Newest.Succeeded.Merge(more.Succeeded, config), Newest.Failed + more.Failed,
                    Newest.From, more.Until);
            (_sender, _isTold) = ((measured.Script, measured.Work), false);
        }

        /// <summary>The target counts for one to two periods.</summary>
        public void Want(LatencySlo target, Duration period, Instant now)
        {
            if (now >= _currentUntil) (_previous, _current, _currentUntil) = (_current, target, now + period);
            else _current = _current.Strictest(target);
        }

        public RequestLatency Tell(string name, SloConfig config, Instant now)
        {
            var (succeeded, failed, from, until) = Newest;
            _isTold = config.IsWholeBatch(Newest.Count, until - from);
            var observed = LatencyObservation.Of(succeeded.ToDigest());
            return RequestLatency.Of(name, Target, observed, failed, (now - from, now - until), config) with
            {
                Script = _sender.Script,
                Work = _sender.Work,
            };
        }
    }
}
