using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>The workers that a manager has heard lately.</summary>
/// <remarks>Backups keep it too, so a new leader knows which workers to expect, and can name those that were
/// lost before.</remarks>
[Fingerprinted]
internal sealed partial class WorkerRoster(ManagerConfig config)
{
    // Of each worker, so that the report on all workers fits into a message.
    private const int CrashesMax = 4;

    /// <summary>How long a worker is listed after its last heartbeat. Workers are in no topology, so nobody
    /// knows whether it should come back.</summary>
    public static readonly Duration ListedFor = Duration.FromMinutes(10);

    private readonly SortedMap<NodeId, (NodeReport Report, Instant At)> _heard = [];
    private Instant _listAt = Instant.Zero;

    /// <param name="history">Of this manager.</param>
    public void OnHeartbeat(
        NodeId worker, Message.WorkerHeartbeat heartbeat, ClusterHistory history, Instant now)
    {
        var isKnown = _heard.TryGetValue(worker, out var known);
        if (!isKnown && _heard.Count >= config.WorkersMax) return;
        var used = heartbeat.Resources;
        var report = new NodeReport(worker, NodeRole.Worker, StateOf(heartbeat))
        {
            Release = heartbeat.Release,
            Crashes = [.. heartbeat.Crashes.TakeLast(CrashesMax)],
            Certificate = heartbeat.Certificate,
            Cores = heartbeat.Cores,
            CpuPermille = used is null ? null : HealthRecord.Permille(used.CpuPressure),
            MemoryPermille = used is null ? null : HealthRecord.Permille(used.MemoryPressure),
            Note = heartbeat.Draining ?? used?.OverBudget,
            Boot = heartbeat.Boot,
            ObeysOthers = history.Contradicts(heartbeat.History),
        };
        if (!isKnown || IsSilent(known.At, now) || known.Report.State != report.State) _listAt = now;
        else if (report.Crashes.Count > 0 || known.Report.ObeysOthers != report.ObeysOthers) _listAt = now;
        _heard[worker] = (report, now);
    }

    /// <summary>The worker's process may have ended, so its last word no longer counts. False if that is no
    /// news.</summary>
    public bool OnPeerLost(NodeId peer, Instant now)
    {
        if (!_heard.TryGetValue(peer, out var known)) return false;
        if (known.Report.State is NodeState.Draining or NodeState.Unknown) return false;
        _heard[peer] = known with { Report = known.Report with { State = NodeState.Unknown } };
        _listAt = now;
        return true;
    }

    /// <summary>An operator drains a worker that is dead. It is then listed as stopped, which is no problem.
    /// </summary>
    public bool TryDismiss(NodeId worker, Instant now)
    {
        if (!_heard.TryGetValue(worker, out var known) || now < known.At + config.DeadAfter) return false;
        _heard[worker] = known with { Report = known.Report with { State = NodeState.Draining } };
        _listAt = now;
        return true;
    }

    public void ListSoon(Instant now) => _listAt = now;

    public int CountHeard(Instant now) => _heard.Values.Count(one => !IsSilent(one.At, now));

    /// <summary>The workers that may be alive, each with the time at which it counts as dead.</summary>
    public DeadlineQueue<NodeId> ListLiving(Instant now)
    {
        var living = new DeadlineQueue<NodeId>();
        foreach (var (worker, heard) in _heard)
            if (now < heard.At + config.DeadAfter) living.Set(worker, heard.At + config.DeadAfter);
        return living;
    }

    /// <summary>The report for the next heartbeat. Busy datacenters send several a second, so it lists the
    /// workers only from time to time, and when one has changed its state.</summary>
    /// <param name="addWork">Adds what the leader knows of a worker.</param>
    public ManagerReport Take(NodeReport self, Func<NodeReport, NodeReport> addWork, Instant now)
    {
        if (now < _listAt) return new ManagerReport(self);
        foreach (var old in _heard.Where(one => now - one.Value.At > ListedFor).ToList())
            _heard.Remove(old.Key);
        if (!self.Leads) return new ManagerReport(self);

        _listAt = now + (config.HeartbeatInterval / 2);
        var workers = _heard.Values.Select(one => IsSilent(one.At, now)
            ? Gone(one.Report) with { Age = now - one.At }
            : addWork(one.Report) with { Age = now - one.At });
        return new ManagerReport(self)
        {
            ListsWorkers = true,
            Workers =
            [
                .. workers.OrderBy(
                    worker => worker is { State: NodeState.Up or NodeState.Stopped, Note: null, Crashes: [] })
                    .Take(ManagerReport.WorkersMax),
            ],
        };
    }

    private bool IsSilent(Instant heardAt, Instant now) => now - heardAt > config.SilentAfter;

    private static NodeReport Gone(NodeReport last) =>
        last.Outdated(last.State == NodeState.Draining ? NodeState.Stopped : NodeState.Silent);

    private static NodeState StateOf(Message.WorkerHeartbeat heartbeat) => heartbeat switch
    {
        { Draining: not null } => NodeState.Draining,
        { Resources.OverBudget: not null } => NodeState.OverBudget,
        { Resources: { CpuPressure: >= Pressure.High } or { MemoryPressure: >= Pressure.High } } =>
            NodeState.Pressed,
        _ => NodeState.Up,
    };
}
