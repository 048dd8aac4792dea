using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>A simulated cluster with all checkers, as a world of moves. It forms by itself. Then it stops
/// before each message that matters, and offers the faults that can strike there.</summary>
internal sealed class ClusterWorld : SmallWorld
{
    // While only heartbeats are sent, one of them in this time counts as a message that matters.
    private static readonly Duration QuietMax = Duration.FromMilliseconds(500);

    // A job that still waits then gets its end in the healed world.
    private static readonly Duration FaultsMax = Duration.FromSeconds(20);

    private static readonly HashSet<Type> Heartbeats =
    [
        typeof(Message.ReplicaHeartbeat), typeof(Message.ReplicaHeartbeatAnswered),
        typeof(Message.WorkerHeartbeat), typeof(Message.HeartbeatAnswered), typeof(Message.HeartbeatEchoed),
    ];

    private static readonly HashSet<Type> Gossip =
    [
        typeof(Message.Membership), typeof(Message.ResourcesGossiped), typeof(Message.DebitsTold),
        typeof(Message.ManagerHeartbeat),
    ];

    private readonly ClusterSetup _setup;
    private readonly World _world;
    private Arrival _next = null!;

    // Until then, a planned operation or the end of a fault is still to come.
    private Instant _busyUntil;

    public ClusterWorld(ClusterSetup setup, ulong seed, Rules rules, PlantedBug? bug)
        : base(rules)
    {
        _setup = setup;
        var (plan, told) = (setup.PlanOf(seed), new ToldEvents());
        var trace = rules.Trace is { } writer ? new TraceFile(writer) : null;
        _world = new World(plan, checkers: [.. AllCheckers.Create(), told], trace: trace)
        {
            Distort = bug is null ? null : (host, input) => bug.Distort(host, input, told.By(host)),
        };
        _busyUntil = Instant.Zero + plan.Operations.Max(operation => operation.At);
        _world.RunUntil(Instant.Zero + ClusterSetup.Formed);
        RunToMessage();
        Offer("go on", 1, _ => GoOn());
        foreach (var fault in setup.Faults)
            OfferFault(fault.Name, 1, () => CanStrike(fault), rng => Strike(fault, rng));
    }

    public override int Length => 1000;

    public override bool IsDone => Time > FaultsMax || (IsQuiet && Now > _busyUntil
        && _world.Clients.OpenCount == 0 && _world.Processes.RunningCount == 0);

    public override string Settings =>
        $"{string.Join(", ", Nodes)}; {string.Join("; ", _world.Plan.Operations.Select(PlanFile.Line))}";

    public override Instant Now => _world.Now;

    public Duration Time => Now - Instant.Zero;

    public IEnumerable<string> Nodes => _world.Hosts.Select(host => host.Id.Name);

    public int Jobs => _setup.Jobs;

    public SimHost Sender => _world.Hosts[_next.Message.Path.From];

    public SimHost Receiver => _world.Hosts[_next.Message.Path.To];

    private bool IsQuiet => Heartbeats.Contains(_next.Message.Kind) || Gossip.Contains(_next.Message.Kind);

    public void Inject(PlannedFault fault)
    {
        _world.Faults.Inject(fault);
        Await(FaultDriver.EndOf(fault) ?? Time);
    }

    public void Inject(PlannedOperation operation)
    {
        _world.Clients.Inject(operation);
        Await(operation.At);
    }

    /// <summary>The copy reaches any later process, as if the sender had tried again. Nobody sends a
    /// client's call again, so that ends with its connection.</summary>
    public void Repeat(Duration after)
    {
        var isCall = _next.Message.Kind == typeof(Message.ClientCall);
        var copy = isCall ? _next : new DatagramArrival(_world.Network, _next.Message);
        _world.Network.Repeat(copy, _world.Scheduler.Next + after);
        Await(_world.Scheduler.Next - Instant.Zero + after);
    }

    /// <summary>A stream breaks with its message.</summary>
    public void Lose()
    {
        if (_next is DatagramArrival) Block(Duration.FromMilliseconds(1));
        else Inject(new PlannedFault.ConnectionLoss(Time, Sender.Id.Name, Receiver.Id.Name));
    }

    /// <summary>A stream waits with all that follows. Other datagrams overtake a late one.</summary>
    public void Delay(Duration by)
    {
        if (_next is DatagramArrival) Repeat(by);
        Block(_next is DatagramArrival ? Duration.FromMilliseconds(1) : by);
    }

    public override void Finish()
    {
        if (_busyUntil > Now) _world.RunUntil(_busyUntil);
        _world.Faults.HealEarly();
        _world.Run();
        foreach (var checker in _world.Checks.All) Rules.Meet(checker.Name, checker.Judged);
        foreach (var goal in Suite.AllGoals) Rules.Meet($"{goal}", _world.Coverage.Count(goal));
    }

    public override void AddTo(ref Fingerprint fingerprint) => fingerprint.Add(_world.Scheduler.Hash);

    private bool CanStrike(Fault fault) => fault.Victim?.Invoke(this) is not { } victim
        || (victim.IsRunning && _setup.Victims.Contains(victim.Place.Role));

    private void Strike(Fault fault, Rng rng)
    {
        _world.Trace?.OnNote(Now, $"before {_next.Message.Kind.Name} from {Sender.Id} reaches {Receiver.Id}");
        fault.Strike(this, rng);
    }

    private void Block(Duration length) => Inject(new PlannedFault.Partition(
        Time, _world.Scheduler.Next - Instant.Zero + length, [Sender.Id.Name], [Receiver.Id.Name],
        OneWay: true));

    private void Await(Duration time) => _busyUntil = Instant.Later(_busyUntil, Instant.Zero + time);

    private void GoOn()
    {
        // A fault may have put other events before the message.
        while (_world.Scheduler.NextEvent != _next) _world.Step();
        _world.Step();
        RunToMessage();
    }

    private void RunToMessage()
    {
        var quietUntil = Now + QuietMax;
        while (_world.Scheduler.NextEvent is not Arrival next || (Now < quietUntil && !Matters(next)))
            _world.Step();
        _next = (Arrival)_world.Scheduler.NextEvent;
    }

    private bool Matters(Arrival arrival) => !Heartbeats.Contains(arrival.Message.Kind)
        && (_setup.WatchesGossip || !Gossip.Contains(arrival.Message.Kind));
}
