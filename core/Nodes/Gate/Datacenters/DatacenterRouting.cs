using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>What a gate knows of datacenters, and where it sends jobs because of that. All of this only
/// improves placement; the ledger does not depend on it.</summary>
[Fingerprinted]
public sealed partial class DatacenterRouting
{
    /// <summary>How often the other gates are told which cores this gate's dispatches need.</summary>
    private static readonly Duration DebitInterval = Duration.FromMilliseconds(500);

    private readonly Topology _topology;
    private readonly GateConfig _config;
    [NotInFingerprint("the gate adds it")]
    private readonly DatacenterBoard _board;
    [NotInFingerprint("a setting")]
    private readonly SortedMap<string, DatacenterName> _names = [];
    private readonly DatacenterCapacityAggregator _capacity;
    private readonly ObservedLatencyTracker _latencies;
    private readonly GateJobManager _dispatches = new();
    private readonly GateJobRouter _router;
    private readonly SortedMap<NodeId, ManagerCircuit> _circuits = [];
    private readonly SortedMap<string, DatacenterPressure> _pressures = [];
    private readonly LatencyComparisons _slo;

    // Network coordinates of managers.
    private readonly SortedMap<NodeId, NetworkCoordinate> _places = [];

    // Datacenters with latency observations that still count.
    private readonly SortedKeys<string> _observed = [];
    private Vivaldi _vivaldi;
    private NodeId _self;
    private long _incarnation;
    private long _toldRevision;
    private Instant _startedAt;
    private Instant _tellAt = Instant.Never;

    public DatacenterRouting(Topology topology, GateConfig config, DatacenterBoard board)
    {
        (_topology, _config, _board) = (topology, config, board);
        foreach (var datacenter in topology.Datacenters)
        {
            _names.Add(datacenter.Name, DatacenterName.Of(datacenter.Name));
            _pressures.Add(datacenter.Name, new DatacenterPressure());
            foreach (var manager in datacenter.Managers) _circuits[manager] = new ManagerCircuit();
        }

        _capacity = new DatacenterCapacityAggregator(config.Capacity);
        _latencies = new ObservedLatencyTracker(config.Routing);
        _slo = new LatencyComparisons(config.Slo);
        _router = new GateJobRouter(config.Capacity, config.Hysteresis, _latencies);
        _vivaldi = new Vivaldi(default, seed: 0);
    }

    /// <summary>When there is something to tell the other gates.</summary>
    public Instant NextDeadline => _tellAt;

    public void Start(NodeId self, BootId boot, ulong seed, Instant now)
    {
        (_self, _incarnation, _startedAt) = (self, boot.Starts, now);
        _vivaldi = new Vivaldi(self, seed);
    }

    /// <summary>Takes a heartbeat that the board accepted, and returns the echo.</summary>
    public Message.HeartbeatEchoed OnHeartbeat(NodeId from, Message.ManagerHeartbeat heartbeat, Instant now)
    {
        if (heartbeat.Coordinate is { IsValid: true } place)
        {
            _places[from] = place;
            if (heartbeat.Rtt is { } rtt) _vivaldi.Observe(from, place, rtt);
        }

        if (heartbeat.IsPrimary)
        {
            _capacity.Accept(
                new ManagerCapacity(
                    from, _names[heartbeat.Datacenter], heartbeat.View, heartbeat.Boot.Starts,
                    heartbeat.Version, heartbeat.CoresTotal, heartbeat.CoresFree, heartbeat.Capacity),
                now);
            NoteDebits(now);
        }

        return new Message.HeartbeatEchoed(heartbeat.Boot, heartbeat.Version, _vivaldi.Own);
    }

    /// <summary>Routes a new job.</summary>
    /// <param name="decayed">Datacenters whose observations have become too old.</param>
    public RoutingDecision Route(JobSpec spec, Instant now, out IReadOnlyList<string> decayed)
    {
        decayed = TakeDecayed(now);
        var request = RequestOf(spec);
        var decision = _router.RouteJob(request, ViewOf(request, isPreview: false, now), now);
        foreach (var detour in decision.Detours) _slo.OnSentElsewhere(detour.Left, request.Targets, now);
        return decision;
    }

    /// <summary>What <see cref="Route"/> would decide. Changes nothing.</summary>
    public RoutingDecision Preview(RoutingRequest request, Instant now) =>
        _router.Preview(request, ViewOf(request, isPreview: true, now), now);

    /// <summary>The datacenters that a job can use, best first, as things are now.</summary>
    public IReadOnlyList<string> RankingFor(JobSpec spec, JobShape shape, Instant now)
    {
        var request = RequestOf(spec, shape.CoresAtOnce);
        return [.. Preview(request, now).Ranking.Select(score => score.Datacenter)];
    }

    /// <summary>A command about a slot is being sent to its datacenter.</summary>
    /// <param name="isReservation">Whether it reserves the slot; if not, the datacenter already has
    /// it.</param>
    /// <param name="sent">How often it was sent, this time included. No earlier one was answered.</param>
    public void OnSending(
        SlotDispatch dispatch, DatacenterTopology datacenter, bool isReservation, int sent, Instant now)
    {
        if (sent > 1) OnUnanswered(_board.ManagerFor(datacenter, sent - 2), now);
        else if (isReservation) OnDispatched(dispatch, datacenter, now);
    }

    /// <summary>A command to the manager was not answered in time.</summary>
    public void OnUnanswered(NodeId manager, Instant now) => _circuits[manager].OnError(now);

    /// <summary>The datacenter has reserved the slot.</summary>
    /// <param name="hasCores">Whether it has cores for it. A slot that only waits takes none from
    /// others.</param>
    public void OnReserved(JobId job, int slot, bool hasCores, Instant now)
    {
        if (hasCores) _capacity.Admitted(job, slot, now);
        else _capacity.TakeBack(job, slot);
        NoteDebits(now);
    }

    /// <summary>The manager answered, with whatever answer.</summary>
    public void OnAnswered(NodeId manager, Instant now)
    {
        if (!_circuits.TryGetValue(manager, out var circuit)) return;
        circuit.OnAnswer(now);
        _board.OnAlive(manager, now);
    }

    /// <summary>The datacenter gave the slot up without a result.</summary>
    /// <param name="isFailure">Whether the datacenter did not answer. A refusal is an answer.</param>
    public void OnReleased(JobId job, int slot, string datacenter, bool isFailure, Instant now)
    {
        TakeBack(job, slot, now);
        if (!_names.TryGetValue(datacenter, out var name)) return;
        if (_dispatches.TryEnd(job, slot, name, out var dispatch) && isFailure)
            _latencies.Penalize(name, dispatch.Sequence, now);
    }

    /// <summary>The datacenter reported the slot's result.</summary>
    /// <param name="held">How long the datacenter had the slot, by its own clock.</param>
    public void OnFinished(JobId job, int slot, string datacenter, Duration held, Instant now)
    {
        if (_names.TryGetValue(datacenter, out var name)) _dispatches.Finished(job, slot, name, held, now);
    }

    /// <summary>The slot's result is committed. Returns what was learned from it, if anything.</summary>
    public TelemetryEvent? OnReported(JobId job, int slot, string datacenter, SlotState state, Instant now)
    {
        TakeBack(job, slot, now);
        if (!_names.TryGetValue(datacenter, out var name)) return null;
        if (!_dispatches.TryEnd(job, slot, name, out var dispatch)) return null;
        // A failed or stopped job says nothing about the datacenter.
        if (state != SlotState.Completed || dispatch.Added is not { } added) return null;
        return Learned(
            name, _latencies.Observe(name, dispatch.Sequence, added, now), now);
    }

    /// <summary>The job ended without a result of the slot.</summary>
    /// <param name="isTimeout">Whether the deadline passed. Then the datacenter is at fault if it was not
    /// heard.</param>
    public void OnEndedWithout(JobId job, int slot, string datacenter, bool isTimeout, Instant now)
    {
        TakeBack(job, slot, now);
        if (_names.TryGetValue(datacenter, out var name)
            && _dispatches.TryEnd(job, slot, name, out var dispatch)
            && isTimeout && !_board.View(datacenter, now).IsFresh)
            _latencies.Penalize(name, dispatch.Sequence, now);
        else
            _dispatches.Forget(job, slot);
    }

    /// <summary>Takes another gate's dispatches; false if newer ones are known.</summary>
    public bool Merge(DebitReport debits, Instant now) => _capacity.Merge(debits, now);

    /// <summary>What to tell the other gates now; null if nothing is new.</summary>
    public Message.DebitsTold? TakeDebits(Instant now) => _tellAt > now ? null : Debits(now);

    /// <summary>This gate's debits, which count as told from now on.</summary>
    public Message.DebitsTold Debits(Instant now)
    {
        _tellAt = Instant.Never;
        var debits = _capacity.Debits(_self, _incarnation, now);
        _toldRevision = debits.Revision;
        return new Message.DebitsTold(debits);
    }

    private void OnDispatched(SlotDispatch dispatch, DatacenterTopology datacenter, Instant now)
    {
        _dispatches.Expire(now);
        var (job, slot, shape, deadline) = dispatch;
        var name = _names[datacenter.Name];
        _dispatches.Sent(job, slot, name, deadline, now);
        _capacity.Dispatched(
            job, slot, name, _board.ManagerFor(datacenter, silences: 0), shape.CoresAtOnce, now);
        NoteDebits(now);
    }

    private void TakeBack(JobId job, int slot, Instant now)
    {
        _capacity.TakeBack(job, slot);
        NoteDebits(now);
    }

    private void NoteDebits(Instant now)
    {
        if (_topology.Gates.Count == 1) return;
        if (_capacity.DebitRevision != _toldRevision) _tellAt = Instant.Sooner(_tellAt, now + DebitInterval);
    }

    private List<string> TakeDecayed(Instant now)
    {
        List<string>? decayed = null;
        foreach (var name in _observed)
            if (_latencies.ConfidenceIn(_names[name], now) <= 0) (decayed ??= []).Add(name);
        if (decayed is null) return [];
        _observed.ExceptWith(decayed);
        return decayed;
    }

    private TelemetryEvent.LatencyObserved? Learned(
        DatacenterName name, ObservationVerdict verdict, Instant now)
    {
        if (verdict != ObservationVerdict.Accepted) return null;
        if (_config.Routing.IsEnabled) _observed.Add(name.Text);
        var datacenter = _topology.Datacenter(name.Text)!;
        var blended = _latencies.GetBlendedLatency(name, RttMsOf(datacenter), now);
        return new TelemetryEvent.LatencyObserved(
            name.Text, blended.ObservedMs, blended.BlendedMs, blended.Confidence, _latencies.SamplesIn(name));
    }

    public void CheckInvariants()
    {
        _capacity.CheckInvariants();
        _latencies.CheckInvariants();
        _dispatches.CheckInvariants();
        _router.CheckInvariants();
        _slo.CheckInvariants();
        foreach (var circuit in _circuits.Values) circuit.CheckInvariants();
        CheckDecisions();
    }
}

/// <summary>A slot that was sent to a datacenter.</summary>
/// <param name="Deadline">The job's deadline.</param>
public readonly record struct SlotDispatch(JobId Job, int Slot, JobShape Shape, Instant Deadline);
