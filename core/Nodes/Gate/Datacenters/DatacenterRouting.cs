using System.Diagnostics;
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
    private readonly PartComparisons _slo;
    private readonly OneWayLinks _links;

    // Network coordinates of managers.
    private readonly SortedMap<NodeId, NetworkCoordinate> _places = [];
    private NodeId _self;
    private Vivaldi _vivaldi;
    private Instant _startedAt;

    public DatacenterRouting(Topology topology, GateConfig config, DatacenterBoard board)
    {
        _topology = topology;
        _config = config;
        _board = board;
        foreach (var datacenter in topology.Datacenters)
        {
            _names.Add(datacenter.Name, DatacenterName.Of(datacenter.Name));
            _pressures.Add(datacenter.Name, new DatacenterPressure());
        }

        _capacity = new GateCapacity(config.Capacity, isAlone: topology.Gates.Count == 1);
        _slo = new PartComparisons(config.Slo);
        _links = new OneWayLinks(SilenceMax);
        _routes = new GateJobManager(
            config.Routing, config.Capacity, topology.Datacenters.SelectMany(dc => dc.Managers));
        _vivaldi = new Vivaldi(default, seed: 0);
    }

    public RecentDecisions Decisions { get; } = new();

    public void Start(NodeId self, BootId boot, ulong seed, Instant now)
    {
        _self = self;
        _startedAt = now;
        _vivaldi = new Vivaldi(self, seed);
        Step(new CapacityInput.Started(self, boot.Starts), now);
    }

    public NodeVerdict OnHeartbeat(NodeId from, Message.ManagerHeartbeat heartbeat, Turn turn)
    {
        // A new process cannot have an echo yet.
        if (heartbeat.Version == 1) _links.Forget(from);
        if (IsOneWay(from, heartbeat, turn.Now))
        {
            // The echo finds out when the link works again.
            Echo(from, heartbeat, turn);
            return NodeVerdict.Stale;
        }

        var verdict = _board.OnHeartbeat(from, heartbeat, turn.Now);
        if (verdict == NodeVerdict.Unknown) return turn.Ignore(from, heartbeat, verdict);
        if (verdict != NodeVerdict.Accepted) return verdict;

        RecordPlaceAndCores(from, heartbeat, turn.Now);
        Echo(from, heartbeat, turn);
        RecordPressure(from, heartbeat, turn);
        RecordLatencies(heartbeat, turn);
        RepeatLater(turn.Now);
        return verdict;
    }

    /// <summary>Routes a new job.</summary>
    public RoutingDecision Route(JobSpec spec, string? owner, Turn turn)
    {
        var request = RoutingRequests.Of(spec, owner);
        Step(new RouteInput.Submitted(request, ViewOf(request, turn.Now)), turn.Now);
        var decision = CarryOutRouteEffects(turn);
        Invariant.Holds(decision is not null);
        return decision;
    }

    /// <summary>What <see cref="Route"/> would decide. Changes nothing.</summary>
    public RoutingDecision Preview(RoutingRequest request, Instant now) =>
        _routes.Preview(request, ViewOf(request, now), now);

    /// <summary>The datacenter is asked to reserve the slot. Repeats of that question do not count.</summary>
    public void OnDispatched(SlotDispatch dispatch, DatacenterTopology datacenter, Instant now)
    {
        var ((job, slot, cores, deadline), name) = (dispatch, _names[datacenter.Name]);
        var manager = _board.ManagerFor(datacenter, silences: 0);
        Step(new RouteInput.Dispatched(new SentSlot(job, slot, name), deadline), now);
        Step(new CapacityInput.Dispatched(job, slot, name, manager, cores), now);
    }

    /// <summary>A command to the manager was not answered in time.</summary>
    public void OnUnanswered(NodeId manager, Instant now) => Step(new RouteInput.Unanswered(manager), now);

    /// <summary>The datacenter has reserved the slot.</summary>
    public void OnReserved(JobId job, int slot, string datacenter, bool hasCores, Instant now)
    {
        Step(new CapacityInput.Reserved(job, slot, hasCores), now);
        Step(new RouteInput.Reserved(Sent(job, slot, datacenter), PredictRttMs(datacenter)), now);
    }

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

    /// <summary>The slot's result is committed.</summary>
    public void OnReported(JobId job, int slot, string datacenter, SlotState state, Turn turn)
    {
        Step(new CapacityInput.Released(job, slot), turn.Now);
        Step(new RouteInput.Reported(Sent(job, slot, datacenter), state == SlotState.Completed), turn.Now);
        CarryOutRouteEffects(turn);
    }

    /// <summary>The job ended without a result of the slot.</summary>
    /// <param name="isTimeout">Whether the deadline passed.</param>
    public void OnEndedWithout(JobId job, int slot, string datacenter, bool isTimeout, Instant now)
    {
        Step(new CapacityInput.Released(job, slot), now);
        var isHeard = _board.View(datacenter, now).IsFresh;
        Step(new RouteInput.Abandoned(Sent(job, slot, datacenter), isTimeout, isHeard), now);
    }

    /// <summary>Another gate drives the slot. The time until this one leads again is no delay of the
    /// datacenter.</summary>
    public void OnLeadLost(JobId job, int slot, Instant now) =>
        Step(new RouteInput.Abandoned(new SentSlot(job, slot, null), IsTimeout: false, IsHeard: true), now);

    public void CheckInvariants()
    {
        _capacity.CheckInvariants();
        _routes.CheckInvariants();
        _slo.CheckInvariants();
        foreach (var pressure in _pressures.Values) pressure.CheckInvariants();
        Decisions.CheckInvariants();
    }

    private SentSlot Sent(JobId job, int slot, string datacenter) =>
        new(job, slot, _names.TryGetValue(datacenter, out var name) ? name : null);

    /// <summary>Whether the heartbeat is of a manager that does not hear this gate. Such a link counts as
    /// cut.</summary>
    private bool IsOneWay(NodeId from, Message.ManagerHeartbeat heartbeat, Instant now) =>
        _topology.Datacenter(heartbeat.Datacenter)?.Managers.Contains(from) == true
        && _links.IsOneWay(from, heartbeat.MissesEcho, now);

    private void Echo(NodeId manager, Message.ManagerHeartbeat told, Turn turn) => turn.Send(
        manager, new Message.HeartbeatEchoed(told.Boot, told.Version, _vivaldi.Own));

    private void RecordPlaceAndCores(NodeId from, Message.ManagerHeartbeat heartbeat, Instant now)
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
                heartbeat.CoresTotal, heartbeat.CoresFree, heartbeat.Capacity)
            {
                Room = DatacenterRoom.Read(heartbeat),
                Sizes = heartbeat.Sizes,
            };
            Step(new CapacityInput.Reported(report), now);
        }
    }

    /// <summary>Returns where a job is to be placed; null if the last step has routed none.</summary>
    private RoutingDecision? CarryOutRouteEffects(Turn turn)
    {
        RoutingDecision? decision = null;
        foreach (var effect in _effects)
        {
            switch (effect)
            {
                case RouteEffect.Place place: decision = place.Decision; break;
                case RouteEffect.TellForgotten(var datacenter):
                    turn.Tell(new TelemetryEvent.ObservationsDecayed(datacenter));
                    break;
                case RouteEffect.TellLearned(var name):
                    var (latency, samples) = _routes.EstimateOf(name, PredictRttMs(name.Text), turn.Now);
                    turn.Tell(new TelemetryEvent.LatencyObserved(
                        name.Text, latency.ObservedMs, latency.BlendedMs, latency.Confidence, samples));
                    break;
                default: throw new UnreachableException($"unhandled {effect}");
            }
        }

        return decision;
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
/// <param name="Cores">The most that it uses at once.</param>
/// <param name="Deadline">The job's deadline.</param>
public readonly record struct SlotDispatch(JobId Job, int Slot, int Cores, Instant Deadline);
