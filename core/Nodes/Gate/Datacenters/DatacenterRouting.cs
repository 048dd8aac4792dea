using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>Steps the machines that know datacenters, and shows the router what they know. All of this only
/// improves placement; the ledger does not depend on it.</summary>
[Fingerprinted]
public sealed partial class DatacenterRouting
{
    private readonly Topology _topology;
    private readonly GateConfig _config;
    [NotInFingerprint("the gate adds it")]
    private readonly DatacenterBoard _board;
    [NotInFingerprint("a setting")]
    private readonly SortedMap<string, DatacenterName> _names = [];
    private readonly GateCapacity _capacity;
    private readonly Outbox<CapacityEffect> _debits = new();
    private readonly GateJobManager _routes;
    private readonly Outbox<RouteEffect> _effects = new();
    private readonly SortedMap<string, DatacenterPressure> _pressures = [];
    private readonly LatencyComparisons _slo;
    private readonly OneWayLinks _links;

    // Network coordinates of managers.
    private readonly SortedMap<NodeId, NetworkCoordinate> _places = [];
    private Vivaldi _vivaldi;
    private Instant _startedAt;

    public DatacenterRouting(Topology topology, GateConfig config, DatacenterBoard board)
    {
        (_topology, _config, _board) = (topology, config, board);
        foreach (var datacenter in topology.Datacenters)
        {
            _names.Add(datacenter.Name, DatacenterName.Of(datacenter.Name));
            _pressures.Add(datacenter.Name, new DatacenterPressure());
        }

        _capacity = new GateCapacity(config.Capacity, isAlone: topology.Gates.Count == 1);
        _slo = new LatencyComparisons(config.Slo);
        _links = new OneWayLinks(SilenceMax);
        _routes = new GateJobManager(
            config.Routing, config.Capacity, config.Hysteresis,
            topology.Datacenters.SelectMany(dc => dc.Managers));
        _vivaldi = new Vivaldi(default, seed: 0);
    }

    /// <summary>When there is something to tell the other gates.</summary>
    public Instant NextDeadline => _capacity.NextDeadline;

    public void Start(NodeId self, BootId boot, ulong seed, Instant now)
    {
        (_startedAt, _vivaldi) = (now, new Vivaldi(self, seed));
        Step(new CapacityInput.Started(self, boot.Starts), now);
    }

    /// <summary>Whether the heartbeat is of a manager that does not hear this gate. Such a link counts as
    /// cut.</summary>
    public bool IsOneWay(NodeId from, Message.ManagerHeartbeat heartbeat, Instant now) =>
        _topology.Datacenter(heartbeat.Datacenter)?.Managers.Contains(from) == true
        && _links.IsOneWay(from, heartbeat.MissesEcho, now);

    public Message.HeartbeatEchoed EchoOf(Message.ManagerHeartbeat heartbeat) =>
        new(heartbeat.Boot, heartbeat.Version, _vivaldi.Own);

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
            var report = new ManagerCapacity(
                from, _names[heartbeat.Datacenter], heartbeat.View, heartbeat.Boot.Starts, heartbeat.Version,
                heartbeat.CoresTotal, heartbeat.CoresFree, heartbeat.Capacity);
            Step(new CapacityInput.Reported(report), now);
        }

        return EchoOf(heartbeat);
    }

    /// <summary>Routes a new job.</summary>
    /// <param name="decayed">Datacenters whose observations have become too old.</param>
    public RoutingDecision Route(JobSpec spec, Instant now, out IReadOnlyList<string> decayed)
    {
        var request = RequestOf(spec);
        Step(new RouteInput.Submitted(request, ViewOf(request, isPreview: false, now)), now);
        decayed = _effects.Count == 1
            ? []
            : [.. _effects.Effects.OfType<RouteEffect.TellForgotten>().Select(told => told.Datacenter)];
        var decision = ((RouteEffect.Place)_effects.Effects[^1]).Decision;
        foreach (var detour in decision.Detours)
            _slo.Step(new SloInput.SentElsewhere(detour.Left, request.Targets, request.HasSlo), now, new());
        return decision;
    }

    /// <summary>What <see cref="Route"/> would decide. Changes nothing.</summary>
    public RoutingDecision Preview(RoutingRequest request, Instant now) =>
        _routes.Preview(request, ViewOf(request, isPreview: true, now), now);

    /// <summary>The datacenters that a job can use, best first, as things are now.</summary>
    public RoutingDecision DecisionFor(JobSpec spec, JobShape shape, Instant now) =>
        Preview(RequestOf(spec, shape.CoresAtOnce, isPlaced: true), now);

    /// <summary>The datacenter is asked to reserve the slot. Repeats of that question do not count.</summary>
    public void OnDispatched(SlotDispatch dispatch, DatacenterTopology datacenter, Instant now)
    {
        var ((job, slot, shape, deadline), name) = (dispatch, _names[datacenter.Name]);
        var manager = _board.ManagerFor(datacenter, silences: 0);
        Step(new RouteInput.Dispatched(new SentSlot(job, slot, name), deadline), now);
        Step(new CapacityInput.Dispatched(job, slot, name, manager, shape.CoresAtOnce), now);
    }

    /// <summary>A command to the manager was not answered in time.</summary>
    public void OnUnanswered(NodeId manager, Instant now) => Step(new RouteInput.Unanswered(manager), now);

    /// <summary>The datacenter has reserved the slot.</summary>
    public void OnReserved(JobId job, int slot, bool hasCores, Instant now) =>
        Step(new CapacityInput.Reserved(job, slot, hasCores), now);

    /// <summary>The manager answered, with whatever answer.</summary>
    public void OnAnswered(NodeId manager, Instant now)
    {
        if (Step(new RouteInput.Answered(manager), now) == RouteVerdict.Accepted)
            _board.OnAlive(manager, now);
    }

    /// <summary>The slot has left its datacenter without a result.</summary>
    public void OnReleased(JobId job, int slot, string datacenter, Departure why, Instant now)
    {
        Step(new CapacityInput.Released(job, slot), now);
        Step(new RouteInput.Released(Sent(job, slot, datacenter), why), now);
    }

    /// <summary>The datacenter reported the slot's result.</summary>
    public void OnFinished(JobId job, int slot, string datacenter, Duration held, Instant now) =>
        Step(new RouteInput.Finished(Sent(job, slot, datacenter), held), now);

    /// <summary>The slot's result is committed. Returns what was learned from it, if anything.</summary>
    public TelemetryEvent? OnReported(JobId job, int slot, string datacenter, SlotState state, Instant now)
    {
        Step(new CapacityInput.Released(job, slot), now);
        Step(new RouteInput.Reported(Sent(job, slot, datacenter), state == SlotState.Completed), now);
        if (_effects.Effects is not [RouteEffect.TellLearned(var name)]) return null;
        var (latency, samples) = _routes.EstimateOf(name, RttMsOf(_topology.Datacenter(datacenter)!), now);
        return new TelemetryEvent.LatencyObserved(
            datacenter, latency.ObservedMs, latency.BlendedMs, latency.Confidence, samples);
    }

    /// <summary>The job ended without a result of the slot.</summary>
    /// <param name="isTimeout">Whether the deadline passed.</param>
    public void OnEndedWithout(JobId job, int slot, string datacenter, bool isTimeout, Instant now)
    {
        Step(new CapacityInput.Released(job, slot), now);
        var isHeard = _board.View(datacenter, now).IsFresh;
        Step(new RouteInput.Abandoned(Sent(job, slot, datacenter), isTimeout, isHeard), now);
    }

    /// <summary>Takes another gate's dispatches; false if newer ones are known.</summary>
    public bool Merge(DebitReport debits, Instant now) =>
        Step(new CapacityInput.DebitsHeard(debits), now) == CapacityVerdict.Accepted;

    /// <summary>What to tell the other gates now; null if nothing is new.</summary>
    public Message.DebitsTold? TakeDebits(Instant now) =>
        NextDeadline > now ? null : DebitsAfter(new CapacityInput.Tick(), now);

    /// <summary>This gate's debits, to be sent with its bids.</summary>
    public Message.DebitsTold Debits(Instant now) => DebitsAfter(new CapacityInput.Bidding(), now);

    public void CheckInvariants()
    {
        _capacity.CheckInvariants();
        _routes.CheckInvariants();
        _slo.CheckInvariants();
        foreach (var pressure in _pressures.Values) pressure.CheckInvariants();
        CheckDecisions();
    }

    private SentSlot Sent(JobId job, int slot, string datacenter) =>
        new(job, slot, _names.TryGetValue(datacenter, out var name) ? name : null);

    private Message.DebitsTold DebitsAfter(CapacityInput input, Instant now)
    {
        Step(input, now);
        return new Message.DebitsTold(_debits[0].Debits);
    }

    private CapacityVerdict Step(CapacityInput input, Instant now)
    {
        _debits.Clear();
        return _capacity.Step(input, now, _debits);
    }

    private RouteVerdict Step(RouteInput input, Instant now)
    {
        _effects.Clear();
        return _routes.Step(input, now, _effects);
    }
}

/// <summary>A slot that was sent to a datacenter.</summary>
/// <param name="Deadline">The job's deadline.</param>
public readonly record struct SlotDispatch(JobId Job, int Slot, JobShape Shape, Instant Deadline);
