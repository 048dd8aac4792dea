using System.Diagnostics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Chooses the datacenters of a gate's jobs, and learns from their results how much time each
/// datacenter adds (AD-45). It runs at a gate, not at a manager node.</summary>
/// <remarks>It only improves placement. No ledger depends on it.</remarks>
[Fingerprinted]
public sealed partial class GateJobManager : IMachine<RouteInput, RouteEffect, RouteVerdict>
{
    private readonly AdaptiveRoutingConfig _config;
    private readonly RecordedDispatches _dispatches = new();
    private readonly ObservedLatencyTracker _latencies;
    [NotInFingerprint("has no state of its own")]
    private readonly GateJobRouter _router;
    private readonly SortedMap<NodeId, ManagerCircuit> _circuits = [];

    // Datacenters with observations that still count.
    private readonly SortedMap<string, DatacenterName> _observed = [];

    /// <param name="managers">Of all datacenters.</param>
    public GateJobManager(AdaptiveRoutingConfig config, CapacityConfig capacity, IEnumerable<NodeId> managers)
    {
        (_config, _latencies) = (config, new ObservedLatencyTracker(config));
        _router = new GateJobRouter(capacity, _latencies);
        foreach (var manager in managers) _circuits[manager] = new ManagerCircuit();
    }

    /// <summary>It has no timers: what it knows ages by the time at which it is read.</summary>
    public Instant NextDeadline => Instant.Never;

    /// <summary>Where a new job would go.</summary>
    public RoutingDecision Preview(RoutingRequest request, RoutingView view, Instant now) =>
        _router.RouteJob(request, view, now);

    /// <param name="rttMs">The predicted round trip.</param>
    public (BlendedLatency Latency, long Samples) EstimateOf(
        DatacenterName datacenter, double rttMs, Instant now) =>
        (_latencies.GetBlendedLatency(datacenter, rttMs, now), _latencies.SamplesIn(datacenter));

    /// <inheritdoc cref="ObservedLatencyTracker.Share"/>
    public IEnumerable<SharedDelay> Share(Instant now) => _latencies.Share(now);

    /// <summary>Rises when this gate itself has learned something.</summary>
    public long Lessons => _latencies.Lessons;

    /// <summary>Whether a manager gets no new jobs. With a half-open circuit it gets some only if it was
    /// heard after the circuit opened. Until then, repeated older requests test it.</summary>
    /// <param name="heardAt">Null if it was never heard.</param>
    public bool IsShut(NodeId manager, Instant? heardAt, Instant now)
    {
        var circuit = _circuits[manager];
        return circuit.StateAt(now) switch
        {
            CircuitState.Closed => false,
            CircuitState.Open => true,
            CircuitState.HalfOpen => !(heardAt > circuit.OpenedAt),
        };
    }

    public RouteVerdict Step(RouteInput input, Instant now, Outbox<RouteEffect> outbox) => input switch
    {
        RouteInput.Submitted submitted => OnSubmitted(submitted, now, outbox),
        RouteInput.Dispatched dispatched => OnDispatched(dispatched, now),
        RouteInput.Reserved reserved => OnReserved(reserved, now),
        RouteInput.Finished finished => OnFinished(finished, now),
        RouteInput.Reported reported => OnReported(reported, now, outbox),
        RouteInput.Released released => OnReleased(released, now),
        RouteInput.Abandoned abandoned => OnAbandoned(abandoned, now),
        RouteInput.DelayHeard heard => OnDelayHeard(heard.Delay, now, outbox),
        RouteInput.Answered answered => OnAnswered(answered.Manager, now),
        RouteInput.Unanswered unanswered => OnUnanswered(unanswered.Manager, now),
        _ => throw new UnreachableException($"unhandled {input}"),
    };

    public void CheckInvariants()
    {
        _latencies.CheckInvariants();
        _dispatches.CheckInvariants();
        foreach (var circuit in _circuits.Values) circuit.CheckInvariants();
    }

    private RouteVerdict OnSubmitted(RouteInput.Submitted job, Instant now, Outbox<RouteEffect> outbox)
    {
        foreach (var name in _observed.Values.Where(name => _latencies.ConfidenceIn(name, now) <= 0).ToList())
        {
            _observed.Remove(name.Text);
            outbox.Emit(new RouteEffect.TellForgotten(name.Text));
        }

        outbox.Emit(new RouteEffect.Place(_router.RouteJob(job.Request, job.View, now)));
        return RouteVerdict.Accepted;
    }

    private RouteVerdict OnDispatched(RouteInput.Dispatched dispatched, Instant now)
    {
        if (dispatched.Slot is not (var job, var slot, { } name)) return RouteVerdict.Unknown;
        _dispatches.Expire(now);
        _dispatches.Sent(job, slot, name, dispatched.Deadline, now);
        return RouteVerdict.Accepted;
    }

    /// <summary>A result comes minutes later, and more jobs would follow meanwhile. So a reservation counts
    /// at once if it alone takes longer than usual.</summary>
    private RouteVerdict OnReserved(RouteInput.Reserved reserved, Instant now)
    {
        if (reserved.Slot is not (var job, var slot, { } name)) return RouteVerdict.Unknown;
        if (_dispatches.Reserve(job, slot, name) is { } sent
            && (now - sent.At).Milliseconds > reserved.RttMs + RoutingScorer.UsualDelayMs)
            _latencies.ObserveAtLeast(sent, now - sent.At, now);
        return RouteVerdict.Accepted;
    }

    private RouteVerdict OnFinished(RouteInput.Finished finished, Instant now)
    {
        if (finished.Slot is not (var job, var slot, { } name)) return RouteVerdict.Unknown;
        _dispatches.Finished(job, slot, name, finished.Held, now);
        return RouteVerdict.Accepted;
    }

    private RouteVerdict OnReported(RouteInput.Reported reported, Instant now, Outbox<RouteEffect> outbox)
    {
        if (TakeDispatch(reported.Slot) is not { Datacenter: var name } dispatch) return RouteVerdict.Unknown;
        // A failed or stopped job says nothing about the datacenter.
        if (!reported.HasCompleted || dispatch.Added is not { } added) return RouteVerdict.Accepted;
        if (_latencies.Observe(dispatch, added, now) == ObservationVerdict.Accepted)
            TellLearned(name, outbox);
        return RouteVerdict.Accepted;
    }

    private RouteVerdict OnDelayHeard(SharedDelay delay, Instant now, Outbox<RouteEffect> outbox)
    {
        if (_config.IsEnabled && _latencies.Merge(delay, now) == ObservationVerdict.Accepted)
            TellLearned(DatacenterName.Of(delay.Datacenter), outbox);
        return RouteVerdict.Accepted;
    }

    private void TellLearned(DatacenterName name, Outbox<RouteEffect> outbox)
    {
        if (_config.IsEnabled) _observed[name.Text] = name;
        outbox.Emit(new RouteEffect.TellLearned(name));
    }

    private RouteVerdict OnReleased(RouteInput.Released released, Instant now) =>
        End(released.Slot, isSilent: released.Why is Departure.Unconfirmed or Departure.Lost, now);

    private RouteVerdict OnAbandoned(RouteInput.Abandoned abandoned, Instant now)
    {
        var verdict = End(abandoned.Slot, isSilent: abandoned.IsTimeout && !abandoned.IsHeard, now);
        // The slot may have moved on since this gate sent it.
        _dispatches.Forget(abandoned.Slot.Job, abandoned.Slot.Slot);
        return verdict;
    }

    private RouteVerdict OnAnswered(NodeId manager, Instant now)
    {
        if (!_circuits.TryGetValue(manager, out var circuit)) return RouteVerdict.Unknown;
        circuit.OnAnswer(now);
        return RouteVerdict.Accepted;
    }

    private RouteVerdict OnUnanswered(NodeId manager, Instant now)
    {
        if (!_circuits.TryGetValue(manager, out var circuit)) return RouteVerdict.Unknown;
        circuit.OnError(now);
        return RouteVerdict.Accepted;
    }

    /// <summary>Silence counts as the slowest result.</summary>
    private RouteVerdict End(SentSlot slot, bool isSilent, Instant now)
    {
        if (TakeDispatch(slot) is not { } dispatch) return RouteVerdict.Unknown;
        if (isSilent) _latencies.Penalize(dispatch, now);
        return RouteVerdict.Accepted;
    }

    private RecordedDispatch? TakeDispatch(SentSlot slot) =>
        slot.Datacenter is { } name && _dispatches.TryEnd(slot.Job, slot.Slot, name, out var dispatch)
            ? dispatch
            : null;
}
