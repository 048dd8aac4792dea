using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A worker that <c>drain</c> has called ready to stop runs nothing, until it restarts or the drain
/// is undone. The cluster lets an operator wipe a gate or manager only if nothing is lost, and soon after
/// all data is copied.</summary>
public sealed class DrainHolds() : Checker("drain-holds", CheckerViews.Received)
{
    // For so long after a restart, the gates may still tell of the process before.
    private static readonly Duration HeardWithin = Duration.FromSeconds(1);

    // A change of leaders, and a few heartbeats.
    private static readonly Duration AllowedWithin = Duration.FromSeconds(10);

    private readonly Dictionary<NodeId, Instant> _startedAt = [];

    // The process that the first order was for. An answer about a later one may be old.
    private readonly Dictionary<NodeId, int> _lives = [];
    private readonly HashSet<NodeId> _undone = [];
    private readonly HashSet<NodeId> _ready = [];
    private Instant? _wholeSince;

    // The files of ended jobs at the last wipe. Newer ones may still be on their way.
    private List<FileId> _earlier = [];

    private bool ObeysProbes =>
        World.Plan.Operations.Any(one => one is PlannedOperation.Replace { Obeys: AllClear.Probes });

    // Heartbeats wait behind a piece.
    private Duration PieceTime => Duration.FromSeconds(World.Plan.Faults.OfType<PlannedFault.NarrowPath>()
        .Select(path => FileLimits.PieceBytes / path.BytesPerSecond).DefaultIfEmpty().Max());

    public override void OnStarted(SimHost host, RecoveredLog recovered) => _startedAt[host.Id] = World.Now;

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is not ClientRequest.GetCluster { Drain: { } order }) return;
        // A worker that is still starting has not got the order.
        var worker = World.HostOf(order.Node.Name);
        if (order.IsDraining) _lives.TryAdd(order.Node, worker.IsRunning ? worker.Life : -1);
        else _undone.Add(order.Node);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is not ClientRequest.GetCluster { Drain: { IsDraining: true, Node: var node } }) return;
        if (response is not ClientResponse.Cluster cluster) return;
        if (!cluster.Draining.Contains(new DrainingNode(node, Rest: ""))) return;
        if (askedAt < _startedAt.GetValueOrDefault(node) + HeardWithin) return;
        _ready.Add(node);
        RunsNothing(World.HostOf(node.Name));
    }

    public override void OnProcessStarted(SimProcess process) => RunsNothing(process.Host);

    // Pieces that were asked for twice still fill a narrow link.
    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is Message.OfFile { Told.Word: FileWord.Sent }) _wholeSince = null;
    }

    public override void OnWipeAsked(SimHost host, string? whyNot)
    {
        var members = World.Hosts
            .Where(one => (one.Place.Role, one.Place.Datacenter) == (host.Place.Role, host.Place.Datacenter))
            .ToList();
        var isWhole = members.TrueForAll(one => one.IsRunning && !one.IsDiskLost && !ListLacking(one).Any());
        _wholeSince = isWhole && whyNot is not null ? _wholeSince ?? World.Now : null;
        if (whyNot is null) LosesNothing(host, members.FindAll(one => one != host));
        else if (!ExcusesNodes(World.Plan.Options.Families.Count > 0))
            Require(!(World.Now - _wholeSince > AllowedWithin + PieceTime),
                $"all data is copied, and {host.Id} is kept: {whyNot}");
    }

    /// <summary>The files that the entries of a gate name.</summary>
    private static IEnumerable<FileId> ListFiles(SimHost host) => host.Node is GateNode { Ledger: var jobs }
        ? jobs.LiveFiles.Concat(host.Replicas.SelectMany(one => jobs.ArchiveOf(one.Group)?.Files ?? []))
        : [];

    private static IEnumerable<FileId> ListLacking(SimHost host) =>
        ListFiles(host).Where(file => !host.Files.IsWhole(file));

    /// <summary>A gate that lags behind still names files that later entries have replaced.</summary>
    private static IEnumerable<FileId> ListReplaced(SimHost host, List<SimHost> members) =>
        from replica in host.Replicas
        let ledgers = members.Select(one => (one.Node as GateNode)?.Ledger).OfType<JobLedger>()
        let newest = ledgers.MaxBy(ledger => ledger.AppliedOp(replica.Group))?.ArchiveOf(replica.Group)
        from file in ledgers.SelectMany(ledger => ledger.ArchiveOf(replica.Group)?.Files ?? [])
        where newest?.Files.Contains(file) == false
        select file;

    private void LosesNothing(SimHost host, List<SimHost> others)
    {
        List<SimHost> members = [.. others, host];
        var held = members.SelectMany(ListFiles).Except(ListReplaced(host, members)).Where(host.Files.IsWhole)
            .ToList();
        foreach (var file in held)
            Require(others.Exists(other => other.Files.IsWhole(file)),
                $"{host.Id} may be wiped, and has the only copy of {file.Name}");
        var own = ListFiles(host).Intersect(held).Where(file => file.IsArchive).ToList();
        foreach (var file in own.Intersect(_earlier))
            Require(others.Count(other => other.Files.IsWhole(file)) >= host.Replicas[0].Quorum,
                $"{host.Id} may be wiped, and too few others have {file.Name}");
        // A probe says only that a node has once caught up, so it vouches for no later file.
        if (_earlier.Count == 0 || !ObeysProbes) _earlier = own;
        foreach (var replica in host.Replicas)
        {
            var intact = others.Count(other => other.Replicas.Length == 0
                || other.Replicas.Any(one => one.Group == replica.Group && !one.IsDiskLost));
            Require(intact >= replica.Quorum,
                $"{host.Id} may be wiped, and only {intact} others have group {replica.Group}");
        }
    }

    private void RunsNothing(SimHost host)
    {
        if (!_ready.Contains(host.Id) || _undone.Contains(host.Id) || _lives[host.Id] != host.Life) return;
        var running = World.Processes.RunningOn(host.Place.Index);
        Require(running.Count == 0, $"drain said that {host.Id} may stop, and it runs {running[0].Attempt}");
    }
}
