using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>What the managers last told a gate about themselves and their workers, for operators.</summary>
[Fingerprinted]
internal sealed partial class DatacenterNodes(Topology topology)
{
    private readonly SortedMap<NodeId, (NodeReport Report, Instant At)> _managers = [];
    private readonly SortedMap<string, (IReadOnlyList<NodeReport> Reports, Instant At)> _workers = [];
    private Instant _startedAt;

    public void Start(Instant now) => _startedAt = now;

    public void OnManagerHeard(NodeId manager, Message.ManagerHeartbeat heartbeat, Instant now) =>
        _managers[manager] = (heartbeat.Report?.Self ?? OfOlderRelease(manager, heartbeat), now);

    /// <summary>The manager's process may have ended, so its last word no longer counts.</summary>
    public void OnPeerLost(NodeId peer)
    {
        if (_managers.TryGetValue(peer, out var told))
            _managers[peer] = (told.Report with { State = NodeState.Unknown, Trouble = null }, told.At);
    }

    /// <summary>Takes the newest heartbeat of a datacenter's leader.</summary>
    public void OnLeaderHeard(Message.ManagerHeartbeat heartbeat, Instant now)
    {
        if (heartbeat.Report is not { } report) _workers.Remove(heartbeat.Datacenter);
        else if (report.ListsWorkers) _workers[heartbeat.Datacenter] = (report.Workers, now);
    }

    /// <summary>Every configured manager, then the workers.</summary>
    /// <param name="silenceMax">Older reports are not believed.</param>
    public IEnumerable<NodeReport> All(Duration silenceMax, Instant now) =>
    [
        .. from datacenter in topology.Datacenters
           from manager in datacenter.Managers
           select ManagerAt(manager, silenceMax, now) with { Datacenter = datacenter.Name },
        .. from told in _workers
           let since = now - told.Value.At
           from worker in told.Value.Reports
           let aged = worker with { Datacenter = told.Key, Age = worker.Age + since }
           select since > silenceMax ? aged.Outdated(NodeState.Unknown) : aged,
    ];

    /// <summary>The managers whose next heartbeat may end a doubt: this gate has not heard them or their
    /// workers yet, or they were not ready.</summary>
    public IEnumerable<NodeId> ListUnsettled(Duration silenceMax, Instant now) =>
        from datacenter in topology.Datacenters
        from manager in datacenter.Managers
        let report = ManagerAt(manager, silenceMax, now)
        where report.State is NodeState.Unknown or NodeState.NoQuorum
            || report.Trouble == NodeReport.CatchingUp
            || (report is { Leads: true, Release: not null } && LacksNewsOfWorkers(datacenter.Name))
        select manager;

    private bool LacksNewsOfWorkers(string datacenter) => !_workers.TryGetValue(datacenter, out var told)
        || told.Reports.Any(worker => worker.State == NodeState.Unknown);

    private NodeReport ManagerAt(NodeId manager, Duration silenceMax, Instant now)
    {
        var unheard = now - _startedAt > silenceMax ? NodeState.Silent : NodeState.Unknown;
        if (!_managers.TryGetValue(manager, out var told))
            return new NodeReport(manager, NodeRole.Manager, unheard);
        var aged = told.Report with { Node = manager, Age = now - told.At };
        return aged.Age > silenceMax ? aged.Outdated(NodeState.Silent) : aged;
    }

    private static NodeReport OfOlderRelease(NodeId manager, Message.ManagerHeartbeat heartbeat)
    {
        var rest = heartbeat.Draining.FirstOrDefault(draining => draining.Node == manager)?.Rest;
        return new NodeReport(manager, NodeRole.Manager, rest is null ? NodeState.Up : NodeState.Draining)
        {
            Leads = heartbeat.IsPrimary,
            Note = rest,
        };
    }
}
