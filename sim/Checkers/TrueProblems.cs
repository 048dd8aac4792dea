using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Clients;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>With one fault, <c>status --cluster</c> soon names the node that has it, and blames nobody
/// else. A datacenter that has lost most of its managers has no leader. A certificate is a problem if
/// it ends soon, and only then.</summary>
public sealed class TrueProblems() : Checker("true-problems", CheckerViews.Steps)
{
    // A manager is silent after two heartbeats, and a gate may ask just before that.
    private static readonly Duration NamedWithin = Duration.FromSeconds(16);

    private readonly Dictionary<SimHost, Instant> _downSince = [];
    private readonly Dictionary<string, (string? Problem, Instant Since)> _certificates = [];

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        _downSince.Remove(host);
        _certificates.Remove(host.Id.Name);
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is not NodeInput.ResourcesSampled { Certificate: not null }) return;

        var problem = SimCertificates.Of(World, host).Problem;
        if (!_certificates.TryGetValue(host.Id.Name, out var known) || known.Problem != problem)
            _certificates[host.Id.Name] = (problem, World.Now);
    }

    public override void OnEnded(SimHost host, CrashExtent extent) => _downSince.TryAdd(host, World.Now);

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Cluster told) return;
        if (request is not ClientRequest.GetCluster { Drain: null }) return;
        var cluster = ClusterAnswer.Of(told, World);
        foreach (var datacenter in cluster.Datacenters.Where(one => HasNoQuorum(one.Name, askedAt)))
        {
            // Under other faults, the gate may still have the last word of a leader that had its quorum.
            var mayBeLate = IsHitBesides(FaultFamily.Crash, askedAt, Scope.WayTo(datacenter.Name));
            Require(datacenter.State is ClusterProblems.NoLeader or ClusterProblems.Gone or NodeJson.Unknown
                || (datacenter.IsProblem && mayBeLate),
                $"{cluster.Gate} says that {datacenter.Name} is {datacenter.State}; most managers are down");
        }

        if (World.Faults.Hits.FindLone(Harm.Any, Scope.Cluster) is { } fault)
            JudgeBlame(cluster, fault, askedAt);
        JudgeCertificates(cluster, askedAt);
        JudgeCuts(cluster, askedAt);
        JudgeCalm(cluster, told.Findings, askedAt);
        if (cluster.Problems is []) JudgeAllClear(cluster, askedAt);
    }

    /// <summary>"No problems" is false while a gate or manager has been down for long.</summary>
    private void JudgeAllClear(ClusterJson cluster, Instant askedAt)
    {
        foreach (var (host, since) in _downSince.Where(one => one.Key.Place.HasDisk))
        {
            // A heartbeat that was held up looks new.
            var mayBeLate = IsHitBesides(FaultFamily.Crash, since, Scope.WayTo(host)) || HasOlderBuild(since);
            Require(askedAt - since < NamedWithin || mayBeLate,
                $"{cluster.Gate} has no problems, and {host.Id} is down since {since}");
        }
    }

    /// <summary>No node is blamed if it and its way to the gates have no fault.</summary>
    private void JudgeCalm(ClusterJson cluster, IReadOnlyList<string> findings, Instant askedAt)
    {
        if (askedAt < Instant.Zero + NamedWithin) return;

        var blamed = BlamedIn(cluster);
        var isCalm = !IsHit(Harm.Failures | Harm.Clocks, askedAt, Scope.Cluster) && !HasOlderBuild(askedAt);
        var doubts = cluster.Unknown!.Concat(findings).ToList();
        Require(!isCalm || doubts is [], $"nothing is wrong, and {cluster.Gate} says: {doubts[0]}");
        foreach (var node in cluster.Nodes)
        {
            var scope = Scope.WayTo(World.HostOf(node.Id)).WithOuterPaths();
            var hasExcuse =
                IsHit(Harm.Failures | Harm.Clocks, askedAt, scope) || HasOlderBuild(askedAt);
            Require(ExcusesNodes(hasExcuse) || !blamed.Contains(node),
                $"nothing is wrong, and {cluster.Gate} says that {node.Id} is {node.State}");
        }
    }

    /// <summary><c>true-strain</c> and <c>broken-workers</c> judge what workloads do to a worker, and
    /// <c>error-contained</c> judges crashes.</summary>
    private static List<NodeJson> BlamedIn(ClusterJson cluster) =>
    [
        .. cluster.Nodes.Where(node => node.IsProblem && node.State != node.Certificate?.Problem)
            .Where(node => node.State is not ("pressed" or "failing" or "overBudget" or NodeJson.Crashed)),
    ];

    /// <summary>A cut between a gate and all managers of a datacenter is a problem, whichever gate is
    /// asked.</summary>
    private void JudgeCuts(ClusterJson cluster, Instant askedAt)
    {
        if (askedAt < Instant.Zero + World.Plan.FaultsEnd + NamedWithin) return;

        foreach (var cut in World.Faults.Lasting.Active.OfType<PlannedFault.Partition>())
        {
            var isWhole = new[] { (cut.From, cut.To), (cut.To, cut.From) }.Any(sides =>
                sides.Item1.Select(World.HostOf).Any(MayLeadJobs)
                && World.Topology.Datacenters.Any(
                    one => one.Managers.All(id => sides.Item2.Contains(id.Name))));
            Require(!isWhole || cluster.Problems.Count > 0,
                $"{cluster.Gate} names no problem: {PlanFile.Line(cut)}");
        }
    }

    private bool MayLeadJobs(SimHost host) => Enumerable.Range(0, World.Topology.LedgerGroups)
        .Any(group => World.Topology.ReplicasOfGroup(group).Contains(host.Id));

    private void JudgeCertificates(ClusterJson cluster, Instant askedAt)
    {
        foreach (var node in cluster.Nodes)
        {
            if (node.State is NodeJson.Silent or NodeJson.Unknown or "stopped") continue;
            if (!_certificates.TryGetValue(node.Id, out var real) || askedAt - real.Since < NamedWithin)
                continue;
            var told = node.Certificate?.Problem;
            Require(told == real.Problem,
                $"{cluster.Gate} says '{told}' of the certificate of {node.Id}, not '{real.Problem}'");
            var isNamed = cluster.Problems.Any(one => one.Contains("certificate", StringComparison.Ordinal));
            Require(told is null || (isNamed && node.State != "up"),
                $"{cluster.Gate} does not count the certificate of {node.Id} as a problem");
        }
    }

    private bool HasNoQuorum(string datacenter, Instant at)
    {
        var managers = World.Topology.Datacenters.First(one => one.Name == datacenter).Managers;
        return managers.Count <= 2 * managers.Count(one =>
            _downSince.TryGetValue(World.HostOf(one.Name), out var since) && at - since >= NamedWithin);
    }

    private void JudgeBlame(ClusterJson cluster, PlannedFault fault, Instant askedAt)
    {
        if (CulpritOf(fault) is not var (culprit, until)) return;

        var gone = cluster.Datacenters.FirstOrDefault(one => one.State == ClusterProblems.Gone);
        Require(gone is null, $"{cluster.Gate} says that {gone?.Name} is gone");
        var blamed = BlamedIn(cluster);
        var isKnown = askedAt >= Instant.Zero + fault.At + NamedWithin;
        // Workers fall silent for a manager before it can know that it is the cause.
        var innocent = blamed.Find(node => node.Id != culprit && (isKnown || node.Role != "worker"));
        // No heartbeat renews the connections to a gate without a group, so a first answer to it is lost.
        var mayLoseAnswer = innocent is { Role: "gate", State: NodeJson.Silent }
            && fault is PlannedFault.Crash { Extent: CrashExtent.Machine }
            && World.HostOf(culprit) is { Place.Role: NodeRole.Gate } crashed && !MayLeadJobs(crashed);
        Require(innocent is null || mayLoseAnswer,
            $"{cluster.Gate} says that {innocent?.Id} is {innocent?.State}");
        Require(!isKnown || World.Now >= Instant.Zero + until || blamed.Count > 0,
            $"{cluster.Gate} names no problem of {culprit}: {fault}");
    }

    // What a gate sees of other partitions depends on its side.
    private (string Node, Duration Until)? CulpritOf(PlannedFault fault) => fault switch
    {
        PlannedFault.Crash crash => (crash.Node, crash.At + crash.Restart),
        // A disk that its cluster cannot spare is not lost.
        PlannedFault.DiskLoss loss when World.HostOf(loss.Node) is var host
            && (!host.IsRunning || host.Life > 1) => (loss.Node, loss.At + loss.Restart),
        PlannedFault.StaysDown down => (down.Node, World.Faults.AllUpAt - Instant.Zero),
        PlannedFault.Stop stop => (stop.Node, Duration.Zero),
        PlannedFault.DiskFull full => (full.Node, full.Until),
        // A gate without a ledger group stamps nothing, and compares its clock with nobody.
        PlannedFault.WallJump jump when World.HostOf(jump.Node).Replicas.Length > 0 =>
            (jump.Node, World.Plan.FaultsEnd),
        PlannedFault.Partition cut when QuietFaults.CutsOffWorkers(cut) => (cut.From[0], cut.Until),
        _ => null,
    };
}
