using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Checkers.Beliefs;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>A gate's gossip on its way to another gate, beside the true debits by datacenter.</summary>
/// <param name="Order">Rises with each letter of the sender.</param>
internal sealed record DebitLetter(
    NodeId To, (ulong Start, int Number) Order, Message.DebitsTold Message,
    Dictionary<string, List<ModelDebit>> Truth, List<SharedDelay> Delays);

/// <summary>The real routing of one gate from its start to its end, beside what it must believe.</summary>
internal sealed class RoutingGate
{
    public const string TrueCores = "true-free-cores";
    public const string TruePressure = "true-pressure";
    public const string TrueCircuits = "true-circuits";
    public const string TellsDebits = "tells-debits";
    public const string LearnsTheTruth = "learns-the-truth";
    public const string FairBlame = "fair-blame";

    public static readonly Duration TellsWithin = Duration.FromMilliseconds(500);

    // As the manual has them.
    private static readonly AdaptiveRoutingConfig Learning =
        new(IsEnabled: true, EwmaAlpha: 0.2, MinSamples: 3, Duration.FromMinutes(30), LatencyCapMs: 60_000);

    private readonly RouterWorld _world;
    private readonly Dictionary<string, KnownDelays> _delays = [];
    private readonly Dictionary<string, KnownCores> _cores = [];
    private readonly Dictionary<string, KnownPressure> _pressures = [];
    private readonly Dictionary<NodeId, KnownErrors> _errors = [];
    private readonly Dictionary<NodeId, (ulong, int)> _newestLetters = [];
    private readonly List<ModelHeartbeat> _heard = [];
    private readonly HashSet<JobId> _sent = [];
    private Instant? _untoldSince;
    private int _letters;

    public RoutingGate(RouterWorld world, NodeId name, ulong starts, ulong seed)
    {
        _world = world;
        Name = name;
        Starts = starts;
        var board = new DatacenterBoard(world.Topology, GateConfig.Default.ManagerStaleness);
        board.Start(Now);
        Routing = new DatacenterRouting(world.Topology, GateConfig.Default, board);
        Routing.Start(name, new BootId(starts), seed, Now);
        foreach (var datacenter in world.Datacenters)
        {
            _cores.Add(datacenter.Name, new KnownCores(name, RouterWorld.Staleness));
            _delays.Add(datacenter.Name, new KnownDelays(Learning));
            _pressures.Add(datacenter.Name, new KnownPressure());
            foreach (var manager in datacenter.Topology.Managers) _errors.Add(manager, new KnownErrors());
        }
    }

    public NodeId Name { get; }

    public ulong Starts { get; }

    public DatacenterRouting Routing { get; }

    /// <summary>A datacenter that only this gate cannot reach.</summary>
    public ModelDatacenter? CutOffFrom { get; set; }

    private Instant Now => _world.Now;

    private Rules Rules => _world.Rules;

    public bool Reaches(ModelDatacenter datacenter) => !datacenter.IsSilent && datacenter != CutOffFrom;

    /// <summary>Whether fewer than two heartbeats of its leader are missing.</summary>
    public bool Hears(ModelDatacenter datacenter) =>
        Now - _cores[datacenter.Name].Last?.At <= RouterWorld.Beat * 2;

    public bool CanUse(ModelDatacenter datacenter) =>
        Hears(datacenter) && CountOpenCircuits(datacenter) < datacenter.Topology.Managers.Count;

    public bool IsPressed(ModelDatacenter datacenter) => _pressures[datacenter.Name].IsHigh != false;

    public KnownCores GetCores(ModelDatacenter datacenter) => _cores[datacenter.Name];

    public RoutingDecision Route(JobSpec spec) => Routing.Route(spec, owner: null, NewTurn());

    /// <summary>Returns what it sends to the other gates.</summary>
    public List<DebitLetter> Choose(RoutingRequest job, ModelDatacenter datacenter)
    {
        var turn = NewTurn();
        Routing.OnChosen(job, datacenter.Name, turn);
        var letters = ListLetters(turn);
        if (letters.Count > 0) _untoldSince = null;
        return letters;
    }

    public void Hear(ModelHeartbeat heartbeat)
    {
        var datacenter = heartbeat.Datacenter;
        _pressures[datacenter.Name].OnHeard(heartbeat.From, heartbeat.Message.Resources!, Now);
        if (heartbeat.Truth is not null)
        {
            _cores[datacenter.Name].OnHeard(heartbeat.Truth);
            _heard.Add(heartbeat);
        }

        Deliver(heartbeat);
    }

    /// <summary>An old heartbeat of the leader, or of an earlier one, must change nothing.</summary>
    public void HearAgain(Rng dice)
    {
        var old = _heard.FindAll(one => Hears(one.Datacenter) && one.Truth?.Disks == one.Datacenter.Disks);
        if (old.Count > 0) Deliver(dice.Pick(old));
    }

    public void Hear(DebitLetter letter)
    {
        var (from, turn) = (letter.Message.Debits.Gate, NewTurn());
        Routing.Merge(letter.Message, turn);
        JudgeBlame(turn);
        foreach (var delay in letter.Delays) _delays[delay.Datacenter].OnTold(delay, Now);
        if (letter.Order.CompareTo(_newestLetters.GetValueOrDefault(from)) <= 0) return;
        _newestLetters[from] = letter.Order;
        foreach (var (name, debits) in letter.Truth) _cores[name].OnTold(from, debits);
    }

    /// <summary>Returns what it sends to the other gates.</summary>
    public List<DebitLetter> TellDebits(bool bids)
    {
        var turn = NewTurn();
        if (bids) Routing.SendBids([], turn);
        else Routing.FireDue(turn);
        var letters = ListLetters(turn);
        var tellsAll = letters.DistinctBy(letter => letter.To).Count() == _world.Topology.Gates.Count - 1;
        if (bids || Now - _untoldSince >= TellsWithin)
            Rules.Require(TellsDebits, tellsAll, () => $"{Name} does not tell all gates of its debits");
        if (tellsAll) _untoldSince = null;
        return letters;
    }

    /// <summary>Returns what it sends when it hears that another gate has started.</summary>
    public List<DebitLetter> TellAll()
    {
        var turn = NewTurn();
        Routing.TellAll(turn);
        var letters = ListLetters(turn);
        if (letters.Count > 0) _untoldSince = null;
        return letters;
    }

    public void Dispatch(ModelJob job)
    {
        Routing.OnDispatched(
            new(job.Id, 0, job.Work.Cores, Now + Duration.FromMinutes(600)), job.Place.Topology, Now);
        GetCores(job.Place).OnDispatched(job.Slot, job.Work.Cores, Now);
        _sent.Add(job.Id);
        _untoldSince ??= Now;
    }

    public void OnReserved(ModelJob job)
    {
        var hasCores = job.Start == Now;
        Routing.OnAnswered(job.Place.Leader, Now);
        _errors[job.Place.Leader].OnAnswered(Now);
        Routing.OnReserved(job.Id, 0, job.Place.Name, hasCores, Now);
        var rttMs = Routing.Preview(new RoutingRequest(1, 1, [], []), Now).View.Datacenters
            .First(one => one.Name.Text == job.Place.Name).RttMs;
        if (_sent.Contains(job.Id)) _delays[job.Place.Name].OnReserved(job.Dispatch, rttMs, Now);
        if (hasCores) GetCores(job.Place).OnAdmitted(job.Slot);
        else GetCores(job.Place).OnReleased(job.Slot);
    }

    public void OnUnanswered(NodeId manager)
    {
        Routing.OnUnanswered(manager, Now);
        _errors[manager].OnUnanswered(Now);
    }

    public void OnLeft(ModelJob job, Departure why)
    {
        Routing.OnReleased(job.Id, 0, job.Place.Name, why, Now);
        if (Release(job) && why is Departure.Unconfirmed or Departure.Lost)
            _delays[job.Place.Name].OnUnanswered(job.Dispatch, Now);
    }

    /// <summary>A deadline says nothing about a datacenter that is heard.</summary>
    public void OnEndedWithout(ModelJob job, bool isTimeout)
    {
        Routing.OnEndedWithout(job.Id, 0, job.Place.Name, isTimeout, Now);
        if (Release(job) && isTimeout && !GetCores(job.Place).IsFresh(Now))
            _delays[job.Place.Name].OnUnanswered(job.Dispatch, Now);
    }

    /// <param name="datacenter">A gate learns only from the datacenter that it has sent the job to.</param>
    /// <returns>What it sends to the other gates.</returns>
    public List<DebitLetter> OnResult(ModelJob job, string datacenter)
    {
        var turn = NewTurn();
        var held = Duration.Longer(Now - job.Sent - job.Overhead, Duration.Zero);
        Routing.OnFinished(job.Id, 0, datacenter, held, Now);
        Routing.OnReported(job.Id, 0, datacenter, job.Fails ? SlotState.Failed : SlotState.Completed, turn);
        if (datacenter == job.Place.Name && job.Start != Instant.Never)
        {
            var work = WorkflowRequests.IdentifyWork(job.Spec, owner: null, part: 0);
            Routing.OnMeasured(job.Finish(Now), job.Spec, work, datacenter, turn);
        }

        JudgeBlame(turn);
        var delays = _delays[job.Place.Name];
        if (Release(job) && datacenter == job.Place.Name && !job.Fails)
            delays.OnResult(job.Dispatch, job.Overhead, Now);
        foreach (var effect in turn.Outbox)
        {
            if (effect is not NodeEffect.Emit(
                TelemetryEvent.LatencyObserved(_, var meanMs, _, _, var samples)))
                continue;
            var error = delays.FindError(meanMs, samples, Now);
            Rules.Require(LearnsTheTruth, error is null, () => $"{Name} has learned in {datacenter} {error}");
        }

        var letters = ListLetters(turn);
        if (letters.Count > 0) _untoldSince = null;
        return letters;
    }

    /// <summary>Compares all that the router would use for a job with the model.</summary>
    public void CompareBeliefs()
    {
        Routing.CheckInvariants();
        var decision = Routing.Preview(new RoutingRequest(1, 1, [], []), Now);
        // Without a coordinate, the gate knows no round trip.
        foreach (var score in decision.Ranking.Select(place => place.Score))
        {
            var (told, rttMs) =
                (score.BlendedLatencyMs, decision.View.IsBootstrap ? 10 : score.PredictedRttMs);
            Rules.Require(
                LearnsTheTruth,
                _delays[score.Datacenter].Expects(told, rttMs, Now),
                () => $"{Name} expects a wrong delay of {told:0.##} ms in {score.Datacenter}");
        }

        foreach (var datacenter in _world.Datacenters)
        {
            var seen = decision.View.Datacenters.First(one => one.Name.Text == datacenter.Name);
            var free = seen.Capacity.AvailableCores;
            var (least, most) = GetCores(datacenter).GetFree(Now);
            Rules.Require(
                TrueCores, free >= least && free <= most,
                () => $"{Name} sees {free} free cores in {datacenter.Name}; right is {least} to {most}");
            var open = CountOpenCircuits(datacenter);
            Rules.Require(
                TrueCircuits, seen.OpenCircuits == open,
                () => $"{Name} has {seen.OpenCircuits} open circuits in {datacenter.Name}; right is {open}");
            ComparePressure(datacenter, seen.Signals);
        }
    }

    private void ComparePressure(ModelDatacenter datacenter, HealthSignals signals)
    {
        var seen = Routing.ResourcesOf(datacenter.Name, Now)?.WorstPressure;
        var error = _pressures[datacenter.Name].FindError(
            seen, signals.Resources.Health == DatacenterHealth.Busy, Now);
        Rules.Require(TruePressure, error is null, () => $"{Name} sees in {datacenter.Name} {error}");
    }

    private int CountOpenCircuits(ModelDatacenter datacenter) =>
        datacenter.Topology.Managers.Count(manager => _errors[manager].IsOpen(Now));

    /// <summary>False if the gate has restarted since it sent the job.</summary>
    private bool Release(ModelJob job)
    {
        GetCores(job.Place).OnReleased(job.Slot);
        return _sent.Remove(job.Id);
    }

    private void Deliver(ModelHeartbeat heartbeat)
    {
        var turn = NewTurn();
        Routing.OnHeartbeat(heartbeat.From, heartbeat.Message, turn);
        _errors[heartbeat.From].HeardAt = Now;
        foreach (var effect in turn.Outbox)
            if (effect is NodeEffect.Send { Message: Message.HeartbeatEchoed echo })
                heartbeat.Datacenter.OnEchoed(Name, echo);
        JudgeBlame(turn);
    }

    private List<DebitLetter> ListLetters(Turn turn) =>
    [
        .. turn.Outbox.Effects.OfType<NodeEffect.Send>().Select(send => new DebitLetter(
            send.To, (Starts, ++_letters), (Message.DebitsTold)send.Message,
            _cores.ToDictionary(one => one.Key, one => one.Value.ListOwnDebits(Now)),
            [.. _delays.Select(one => one.Value.Share(one.Key, Now)).OfType<SharedDelay>()])),
    ];

    private void JudgeBlame(Turn turn)
    {
        foreach (var effect in turn.Outbox)
        {
            if (effect is NodeEffect.Emit { Event: TelemetryEvent.TargetJudged(var name, _, true) })
                Rules.Require(
                    FairBlame, _world.Datacenters.Exists(one => one.Name == name && one.WasSlower),
                    () => $"the target counts as slow for {name}, which it has always answered quickly");
        }
    }

    private Turn NewTurn() => new(Now, new Outbox<NodeEffect>());
}
