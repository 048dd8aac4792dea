using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Clients;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Cluster.Targets;
using Hyperscale.Det.Sim.Cluster.Versions;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>A simulated cluster, built from a plan.</summary>
/// <remarks>Takes the next event, steps one node, calls the checkers and carries out the effects. First come
/// the planned faults, then a healed world in which everything must end.</remarks>
public sealed class World : INetworkEnds
{
    /// <summary>Time after the faults in which a ledger restores all that it can.</summary>
    private static readonly Duration RestoredAfter = Duration.FromSeconds(45);

    private readonly SimHost[] _hosts;
    private readonly Dictionary<string, int> _placeOf = [];
    private readonly Func<NodePlace, INode> _createNode;

    /// <param name="createNode">Creates the node of a place; null for the real nodes.</param>
    /// <param name="trace">Null for no trace.</param>
    public World(
        Plan plan,
        IReadOnlyList<Checker> checkers,
        Func<NodePlace, INode>? createNode = null,
        ITrace? trace = null)
    {
        Plan = plan;
        Trace = trace;
        Topology = WorldNames.Configured(plan.Topology);
        Places = NodePlace.Of(plan.Topology);
        Scheduler = new Scheduler(plan.Seed, Places.Count);
        _createNode = createNode ?? (place => place.CreateNode(GetNodeFileTopology(place), OptionsOf(place)));
        foreach (var place in Places) _placeOf.Add(place.Id.Name, place.Index);
        Network = new SimNetwork(
            Scheduler, plan, [.. Places.Select(place => place.Id)], [.. Places.Select(place => place.Site)],
            this, Coverage);
        Targets = new TargetTable(plan);
        Processes = new ProcessTable(this);
        _hosts = [.. Places.Select(place => new SimHost(this, place))];
        Clients = new ClientDriver(this, [.. _hosts.Where(host => host.Place.Role == NodeRole.Client)]);
        Checks = new CheckBoard(this, checkers);
        Faults = new FaultDriver(this);
        trace?.OnCreated(this);
        foreach (var host in _hosts) host.Start();
    }

    /// <summary>It grows with each fault that Coyote injects.</summary>
    public Plan Plan { get; internal set; }

    public Topology Topology { get; internal set; }

    public IReadOnlyList<NodePlace> Places { get; }

    public Scheduler Scheduler { get; }

    public SimNetwork Network { get; }

    public ProcessTable Processes { get; }

    public TargetTable Targets { get; }

    public ClientDriver Clients { get; }

    public CheckBoard Checks { get; }

    public FaultDriver Faults { get; }

    public CoverageBoard Coverage { get; } = new();

    public ITrace? Trace { get; }

    public IReadOnlyList<SimHost> Hosts => _hosts;

    public Instant Now => Scheduler.Now;

    /// <summary>Whether the faults are over.</summary>
    public bool IsHealed { get; internal set; }

    /// <summary>A run that lasts longer is cut off, and its end is not checked.</summary>
    public Instant GiveUpAt { get; init; } = Instant.Never;

    /// <summary>Changes what the network tells a node, to plant a bug; null for no bug.</summary>
    internal Func<SimHost, NodeInput, NodeInput>? Distort { get; init; }

    /// <summary>Runs to the end of the plan.</summary>
    /// <exception cref="CheckFailedException">A rule was broken.</exception>
    public void Run()
    {
        var limit = Faults.AllUpAt + Plan.SettleWithin;
        Settle(Instant.Sooner(limit, Instant.Zero + Plan.FaultsEnd + RestoredAfter));
        if (Now > GiveUpAt) return;
        if (Checks.All.Any(checker => checker.ExcusesLiveness()))
        {
            Checks.OnDetectedStop();
        }
        else
        {
            Settle(limit);
            if (Now > GiveUpAt) return;
            Trace?.OnRunEnded();
            Checks.OnEnd();
        }

        foreach (var host in _hosts)
        {
            var fingerprint = new Fingerprint();
            host.Node?.AddTo(ref fingerprint);
            Scheduler.Mix(fingerprint.Value);
        }
    }

    /// <summary>Runs until this time.</summary>
    public void RunUntil(Instant until)
    {
        while (Scheduler.Next <= until) Step();
        Scheduler.PassTo(until);
    }

    /// <summary>Handles the next event.</summary>
    public void Step()
    {
        if (Scheduler.Take() is { } simEvent) Fire(simEvent);
    }

    /// <summary>Handles an event that was taken from the scheduler, now or earlier.</summary>
    internal void Fire(SimEvent simEvent)
    {
        Trace?.OnEvent(Now, simEvent);
        try
        {
            simEvent.Fire();
        }
        catch (Exception e) when (e is not (CheckFailedException or MissingBuildException))
        {
            // A node must not throw, whatever happens in the world. So any exception is a bug.
            throw new CheckFailedException(
                e is InvariantViolationException ? "invariants" : "no-exception", WhereOf(simEvent, e), e);
        }

        Checks.OnEvent();
    }

    public bool TryPlace(NodeId node, out int place) => _placeOf.TryGetValue(node.Name, out place);

    public SimHost HostOf(string name) => _hosts[_placeOf[name]];

    /// <summary>Whether any host has the file without damage.</summary>
    public bool HasCopyOf(FileId file) => _hosts.Any(host => host.Files.IsWhole(file));

    /// <summary>Whether faults have destroyed every copy of the file that has an ended job.</summary>
    public bool IsDestroyed(JobId job) =>
        _hosts.Any(host => (host.Node as GateNode)?.Ledger.FileOf(job) is { } file && !HasCopyOf(file));

    bool INetworkEnds.IsListening(int node) => _hosts[node] is { IsRunning: true } host
        && (host.MailboxCount < Plan.Options.Host.MailboxMax / 2
            || (!host.IsPaused && host.SlowBy == Duration.Zero));

    bool INetworkEnds.IsMachineUp(int node) => _hosts[node].IsMachineUp;

    int INetworkEnds.Life(int node) => _hosts[node].Life;

    void INetworkEnds.OnStalled(NetworkPath path, Instant until) =>
        Faults.Hits.AddOutage(Places[path.From], Places[path.To], until);

    void INetworkEnds.Post(int node, NodeInput input) =>
        _hosts[node].Post(Distort?.Invoke(_hosts[node], input) ?? input);

    /// <param name="build">Another build of core; null for the running one.</param>
    internal INode CreateNode(NodePlace place, string? build) => build is null
        ? _createNode(place)
        : place.CreateNode(CoreBuild.Named(build), Topology, OptionsOf(place));

    /// <summary>A gate's file lacks the datacenters that are retired now.</summary>
    internal Topology GetNodeFileTopology(NodePlace place)
    {
        if (place.Role != NodeRole.Gate) return Topology;
        var retired = _hosts.Where(host => host.Strike<PlannedFault.Retired>() is not null)
            .Select(host => host.Place.Datacenter).ToList();
        var kept = Topology.Datacenters.Where(one => !retired.Contains(one.Name)).ToList();
        return retired.Count == 0 || kept.Count == 0 ? Topology : Topology with { Datacenters = kept };
    }

    internal PlanOptions OptionsOf(NodePlace place) =>
        _hosts[place.Index].Settings?.AppliedTo(Plan.Options) ?? Plan.Options;

    internal void OnProcessEnded(SimHost host, CrashExtent extent)
    {
        Faults.Hits.OnProcessEnded(host);
        Checks.OnEnded(host, extent);
        Network.OnProcessEnded(host.Place.Index, extent);
        Processes.OnWorkerEnded(host);
        if (host.Place.Role is NodeRole.Client or NodeRole.Gate) Clients.OnHostEnded(host);
    }

    private void Settle(Instant limit)
    {
        while ((!Clients.IsSettled || !Checks.AreAtRest) && Scheduler.Next <= limit && Now <= GiveUpAt)
            Step();
    }

    private string WhereOf(SimEvent simEvent, Exception e)
    {
        var node = simEvent.Lane >= 0 ? Places[simEvent.Lane].Id.Name : "the world";
        return $"{node} at {Now}, when {simEvent}: {e.GetType().Name}: {e.Message}";
    }
}

/// <summary>Records a run.</summary>
public interface ITrace
{
    void OnEvent(Instant at, SimEvent simEvent);

    void OnCreated(World world)
    {
    }

    /// <param name="lsn">The last record that it has recovered.</param>
    void OnStarted(SimHost host, long lsn)
    {
    }

    void OnEnded(SimHost host, CrashExtent extent)
    {
    }

    /// <summary>A node is about to take a step. If it throws, no <see cref="OnStep"/> follows.</summary>
    /// <returns>Whether a debugger must stop before it.</returns>
    bool OnInput(SimHost host, NodeInput input, IOutbox outbox) => false;

    void OnStep(SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects);

    /// <summary>An event that no node sees, as text.</summary>
    void OnNote(Instant at, string note);

    /// <summary>The rules judge the whole run next.</summary>
    void OnRunEnded()
    {
    }

    void OnFailed(Instant at, string rule) => OnNote(at, $"FAILED {rule}");
}
