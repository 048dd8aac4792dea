using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>A datacenter as a gate sees it. It only helps placement; the ledger does not depend on
/// it.</summary>
/// <param name="IsFresh">Whether its primary was heard lately. If not, the numbers mean nothing.</param>
/// <param name="IsGathering">Whether a new primary is still finding its workers: there may be more.</param>
public sealed record DatacenterView(
    string Name, bool IsFresh, bool IsGathering, int Workers, int LargestWorkerCores)
{
    /// <summary>Cores of each worker; null if unknown.</summary>
    public CoresByWorker? Sizes { get; init; }

    /// <inheritdoc cref="Message.ManagerHeartbeat.DiskTrouble"/>
    public string? DiskTrouble { get; init; }

    /// <inheritdoc cref="Message.ManagerHeartbeat.MissingTools"/>
    public IReadOnlyList<string> MissingTools { get; init; } = [];

    /// <summary>Whether its primary has looked for workers, and has none.</summary>
    public bool HasNoWorkers => IsFresh && !IsGathering && Workers == 0;

    /// <summary>How many workers have so many cores, as far as is known.</summary>
    public int WorkersWith(int cores) =>
        Sizes?.CountWith(cores) ?? (cores <= LargestWorkerCores ? Workers : 0);
}

/// <summary>The newest heartbeat of every datacenter.</summary>
[Fingerprinted]
public sealed partial class DatacenterBoard(Topology topology, Duration staleness)
{
    private readonly SortedMap<string, Heard> _heard = [];

    // When each manager was last heard, whether it leads or not.
    private readonly SortedMap<NodeId, Instant> _aliveAt = [];

    // What each manager last said of itself and its workers.
    private readonly SortedMap<NodeId, IReadOnlyList<DrainingNode>> _draining = [];

    // The managers whose last heartbeat named gates of another history.
    private readonly SortedKeys<NodeId> _foreign = [];

    // What each manager's last heartbeat said.
    private readonly SortedMap<NodeId, bool> _opensSeals = [];

    private readonly SortedMap<string, EarlierWorkers> _earlier = [];
    private readonly DatacenterNodes _nodes = new(topology);

    private Instant _startedAt;

    public void Start(Instant now)
    {
        _startedAt = now;
        _nodes.Start(now);
    }

    /// <summary>When a manager that leads the datacenter was last heard; null if never.</summary>
    public Instant? LeaderHeardAt(string name) =>
        _heard.GetValueOrDefault(name) is { Heartbeat: not null } heard ? heard.At : null;

    /// <summary>For how long this gate has listened without hearing the datacenter's leader.</summary>
    public Duration SilenceOf(string name, Instant now) => now - (LeaderHeardAt(name) ?? _startedAt);

    /// <inheritdoc cref="DatacenterNodes.All"/>
    public IEnumerable<NodeReport> Nodes(Duration silenceMax, Instant now) => _nodes.All(silenceMax, now);

    /// <inheritdoc cref="DatacenterNodes.ListUnsettled"/>
    public IEnumerable<NodeId> ListUnsettled(Duration silenceMax, Instant now) =>
        _nodes.ListUnsettled(silenceMax, now);

    /// <summary>The last heartbeat of the datacenter's leader; null if there was none.</summary>
    public Message.ManagerHeartbeat? FindLeaderWord(string name) => _heard.GetValueOrDefault(name)?.Heartbeat;

    /// <summary>The same, but null if it is too old.</summary>
    public Message.ManagerHeartbeat? FindLeaderWord(string name, Duration silenceMax, Instant now) =>
        _heard.TryGetValue(name, out var heard) && now - heard.At <= silenceMax ? heard.Heartbeat : null;

    /// <inheritdoc cref="EarlierWorkers.HaveStopped"/>
    public bool HaveEarlierWorkersStopped(string name, Instant since) =>
        _earlier.GetValueOrDefault(name)?.HaveStopped(since) == true;

    /// <summary>The managers and workers that drain.</summary>
    public IEnumerable<DrainingNode> Draining(Instant now) =>
        _draining.Where(told => now - _aliveAt[told.Key] <= staleness).SelectMany(told => told.Value);

    /// <summary>Whether any manager of the datacenter was ever heard.</summary>
    public bool Knows(DatacenterTopology datacenter) => datacenter.Managers.Any(_aliveAt.ContainsKey);

    public bool HasHeartbeat(DatacenterTopology datacenter) =>
        datacenter.Managers.Any(_opensSeals.ContainsKey);

    /// <summary>Whether none of its managers needs secrets as plain text. One that is down does not count.
    /// </summary>
    public bool OpensSeals(DatacenterTopology datacenter) =>
        datacenter.Managers.All(manager => !_opensSeals.TryGetValue(manager, out var opens) || opens);

    /// <summary>How many managers of the datacenter were heard lately.</summary>
    public int AliveManagers(DatacenterTopology datacenter, Instant now) => datacenter.Managers.Count(
        manager => _aliveAt.TryGetValue(manager, out var at) && now - at <= staleness);

    /// <summary>When the manager was last heard; null if never.</summary>
    public Instant? HeardAt(NodeId manager) => _aliveAt.TryGetValue(manager, out var at) ? at : null;

    /// <inheritdoc cref="DatacenterNodes.OnPeerLost"/>
    public void OnPeerLost(NodeId peer) => _nodes.OnPeerLost(peer);

    public bool ServesOtherGates(NodeId manager) => _foreign.Contains(manager);

    /// <summary>Only the status shows such a manager.</summary>
    public void OnOtherGatesServed(
        NodeId from, Message.ManagerHeartbeat heartbeat, string advice, Instant now)
    {
        _foreign.Add(from);
        if (heartbeat.Report?.Self is not { } self) return;
        var report = new ManagerReport(self with { Trouble = NodeReport.NeedsRepair, Note = advice });
        _nodes.OnManagerHeard(from, heartbeat with { Report = report }, now);
    }

    /// <summary>A manager answered, so it is alive.</summary>
    public void OnAlive(NodeId manager, Instant now) => _aliveAt[manager] = now;

    public NodeVerdict OnHeartbeat(NodeId from, Message.ManagerHeartbeat heartbeat, Instant now)
    {
        var datacenter = topology.Datacenter(heartbeat.Datacenter);
        if (datacenter is null || !datacenter.Managers.Contains(from)) return NodeVerdict.Unknown;
        _aliveAt[from] = now;
        _opensSeals[from] = heartbeat.OpensSeals;
        _foreign.Remove(from);
        _nodes.OnManagerHeard(from, heartbeat, now);
        if (heartbeat.Draining.Count > 0) _draining[from] = heartbeat.Draining;
        else _draining.Remove(from);
        // Only the primary knows all workers.
        if (!heartbeat.IsPrimary) return NodeVerdict.Accepted;
        var heard = HeardOf(datacenter);
        // A new manager tells its mark only once that is on disk.
        var hasMark = heartbeat.History is not { Members: [] };
        if (!hasMark) heartbeat = heartbeat with { History = heard.Heartbeat?.History };
        // New managers count their views anew. Restored ones keep their history, so a process that has
        // fallen silent outranks no other one either.
        if (heard.Heartbeat is { } last && last.Boot != heartbeat.Boot
            && (now - heard.At > staleness || last.History?.Contradicts(heartbeat.History) == true))
            _heard[datacenter.Name] = heard = new Heard(from);
        if (heartbeat.View < heard.View) return NodeVerdict.Stale;
        heard.Follow(from, heartbeat.View);
        if (!heard.Order.Accept(heartbeat.Boot, heartbeat.Version)) return NodeVerdict.Stale;

        heard.HasMoreRoom = heard.Room?.HasAllOf(heartbeat) != true;
        (heard.At, heard.Heartbeat, heard.Room) = (now, heartbeat, null);
        _nodes.OnLeaderHeard(heartbeat, now);
        _earlier.TryAdd(datacenter.Name, new EarlierWorkers(now));
        if (hasMark) _earlier[datacenter.Name].OnLeaderHeard(heartbeat.History, heartbeat.Report, now);
        return NodeVerdict.Accepted;
    }

    /// <summary>A manager named the primary. It may be wrong, so the primary's own next heartbeat replaces
    /// this.</summary>
    /// <returns>Whether commands now go to another manager.</returns>
    public bool OnPrimaryTold(string name, NodeId primary, long view)
    {
        var datacenter = topology.Datacenter(name);
        if (datacenter is null) return false;
        var heard = HeardOf(datacenter);
        var before = heard.Primary;
        if (view > heard.ViewTold && datacenter.Managers.Contains(primary)) heard.Suppose(primary, view);
        return heard.Primary != before;
    }

    /// <summary>The manager to send the datacenter's commands to.</summary>
    /// <param name="silences">How often the primary did not answer in a row. It may no longer lead, so the
    /// other managers are tried in turn.</param>
    public NodeId ManagerFor(DatacenterTopology datacenter, int silences)
    {
        var managers = datacenter.Managers;
        var primary = _heard.TryGetValue(datacenter.Name, out var heard) ? heard.Primary : managers[0];
        if (silences < 2) return primary;
        var first = 0;
        while (managers[first] != primary) first++;
        return managers[(first + silences - 1) % managers.Count];
    }

    public DatacenterView View(string name, Instant now) =>
        _heard.TryGetValue(name, out var heard) && heard.Heartbeat is { } told && now - heard.At <= staleness
            ? new(name, true, told.Capacity is null, told.Workers, told.LargestWorkerCores)
            {
                Sizes = told.Sizes,
                DiskTrouble = told.DiskTrouble,
                MissingTools = told.MissingTools,
            }
            : new(name, false, false, 0, 0);

    /// <summary>Whether its leader has last told that all its workers drain.</summary>
    internal bool IsDrained(string name) =>
        _heard.GetValueOrDefault(name)?.Heartbeat is { Capacity: not null, Workers: > 0 } told
        && topology.Datacenter(name) is { } datacenter
        && told.Draining.Count(one => !datacenter.Managers.Contains(one.Node)) == told.Workers;

    /// <summary>Whether its last heartbeat may let a job in that the one before did not.</summary>
    internal bool HasMoreRoom(string name) => _heard.GetValueOrDefault(name)?.HasMoreRoom == true;

    /// <summary>The datacenters that have told of idle cores.</summary>
    internal IEnumerable<DatacenterRoom> Rooms(Instant now)
    {
        foreach (var heard in _heard.Values)
        {
            if (heard.Heartbeat?.Capacity is null || now - heard.At > staleness) continue;
            heard.Room ??= new DatacenterRoom(heard.Heartbeat, heard.At);
            if (heard.Room.Idle > 0) yield return heard.Room;
        }
    }

    public IReadOnlyList<DatacenterView> Views(Instant now) =>
        [.. topology.Datacenters.Select(datacenter => View(datacenter.Name, now))];

    private Heard HeardOf(DatacenterTopology datacenter)
    {
        if (!_heard.TryGetValue(datacenter.Name, out var heard))
            _heard.Add(datacenter.Name, heard = new Heard(datacenter.Managers[0]));
        return heard;
    }

    private sealed class Heard(NodeId primary)
    {
        public NodeId Primary { get; private set; } = primary;

        /// <summary>The last view in which a manager said that it leads the datacenter's ledger.</summary>
        public long View { get; private set; }

        /// <summary>The newest view for which any manager named a primary.</summary>
        public long ViewTold { get; private set; }

        public ReportOrder Order { get; private set; } = new();

        public Instant At { get; set; }

        public Message.ManagerHeartbeat? Heartbeat { get; set; }

        /// <summary>Made from the heartbeat when a job waits.</summary>
        public DatacenterRoom? Room { get; set; }

        public bool HasMoreRoom { get; set; }

        public void Follow(NodeId primary, long view)
        {
            Suppose(primary, view);
            View = view;
        }

        public void Suppose(NodeId primary, long view)
        {
            if (primary != Primary) Order = new ReportOrder();
            (Primary, ViewTold) = (primary, view);
        }
    }
}
