using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Nodes.Gate.Submissions;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Requests;

/// <summary>Handles requests about the whole cluster: the list of jobs, the state of the gates, and where a
/// job would go.</summary>
internal sealed class ClusterRequests(
    NodeId self,
    Topology topology,
    JobLedger jobs,
    NodeReplicas replicas,
    GateLoad load,
    RequestForwarding forwarding,
    DatacenterRouting routing,
    JobPlacement placement,
    DatacenterBoard board,
    NodeDrain drain,
    GateReach reach,
    OwnReport report,
    SharedTargets targets,
    LoadEnds loadEnds,
    SlotLosses losses,
    Discrepancies discrepancies)
{
    /// <summary>Longer than a search pauses between two trials.</summary>
    private static readonly Duration FollowedWithin = Duration.FromMinutes(60);

    public NodeVerdict OnListJobs(Asked asked, ClientRequest.ListJobs list, Turn turn)
    {
        // This gate may be about to lead a group whose jobs it does not know yet, or may have lost the lead.
        var isUnsure = replicas.Groups.Any(replica =>
            replica.Primary == self && !replicas.HasLease(replica.Group, turn.Now));
        if (isUnsure && list.Filter is not { IsOpen: true }) return forwarding.Postpone(asked, turn);
        var limit = Math.Clamp(list.Limit, 1, ProtocolLimits.JobsListMax);
        var own = list.Filter is { IsOpen: true }
            ? ListOpen(list.Filter, limit, turn)
            : new ClientResponse.Jobs(jobs.Newest(replicas.Led, limit, list.Filter), [])
            {
                Led = [.. replicas.Led],
                UnsearchedUntil = list.Filter is null ? null : jobs.UnlistedUntil(replicas.Led),
            };
        var others = list.LocalOnly ? [] : forwarding.OtherMembers;
        if (!load.HasRoomFor(asked.Request, others.Count))
            return turn.TurnAway(asked, Refusals.TooManyRequests);

        var part = list with { Limit = limit, LocalOnly = true };
        var gather = new ListGather(asked, own, others, part, list.LocalOnly ? 0 : topology.LedgerGroups);
        return forwarding.Ask(others, part, gather, turn);
    }

    /// <summary>A group without a quorum must not keep the jobs of the others from being stopped.</summary>
    private ClientResponse.Jobs ListOpen(JobFilter filter, int limit, Turn turn)
    {
        var now = turn.Now;
        AskForNews(turn);
        List<int> led = [.. replicas.Led.Where(group => replicas.HasLease(group, now))];
        var open =
            from job in led.SelectMany(jobs.In)
            where job.Parent is null && filter.IsOnPage(job.Submitted, job.Id)
            let mayBeFollowed = job.MayBeFollowed && !(replicas.Clock.At(now) - job.Ended > FollowedWithin)
            let mayRun = job.IsEnded && loadEnds.MayStillRun(job, now)
            where !job.IsEnded || mayRun || mayBeFollowed
            orderby job.Submitted descending, job.Id descending
            where filter.Matches(job.Spec.Name, job.ShownState, job.Owner)
            let isOnTarget = filter.Target is null ? null : targets.IsOnTarget(job, filter.Target, now)
            where isOnTarget != false
            let state = mayRun ? JobState.Cancelling : job.ShownState
            select job.ToSummary() with
            {
                State = state,
                IsOnTarget = isOnTarget == true,
                MayBeFollowed = mayBeFollowed,
            };
        return new ClientResponse.Jobs([.. open.Take(limit)], [])
        {
            Led = led,
            Doubts = led.Count == 0 ? [] : [.. discrepancies.ListDoubts(now)],
        };
    }

    /// <summary>Whoever asks again then need not wait for the next regular heartbeat.</summary>
    private void AskForNews(Turn turn)
    {
        foreach (var manager in board.ListUnsettled(routing.SilenceMax, turn.Now))
            turn.Send(manager, new Message.ClientCall(0, Hops: 1, new ClientRequest.GetCluster(true)));
    }

    public NodeVerdict OnGetCluster(Asked asked, ClientRequest.GetCluster cluster, Turn turn)
    {
        List<NodeId> others = cluster.LocalOnly ? [] : [.. topology.Gates.Where(gate => gate != self)];
        if (!load.HasRoomFor(asked.Request, others.Count))
            return turn.TurnAway(asked, Refusals.TooManyRequests);

        if (cluster.Drain is { } order) Carry(asked, order, cluster.LocalOnly, turn);
        if (cluster.Dismissed is { } datacenter) losses.OnDismissed(datacenter, turn.Now);
        if (!cluster.LocalOnly) AskForNews(turn);
        var own = new GateReplicas(self, [.. replicas.Groups.Select(replica => StateOf(replica, turn.Now))]);
        var known = new ClientResponse.Cluster([own], [])
        {
            Draining = [.. report.Draining, .. board.Draining(turn.Now)],
            Findings = [.. discrepancies.ListProblems(turn.Now)],
            Nodes =
            [
                report.At(turn.Now, reach.LackAt(turn.Now)),
                .. others.Select(gate => Unanswered(gate, turn.Now)),
                .. cluster.LocalOnly ? [] : HeardNodes(turn.Now),
            ],
        };
        var gather = new ClusterGather(asked, known, others);
        return forwarding.Ask(others, cluster with { LocalOnly = true }, gather, turn);
    }

    /// <summary>A gate that is cut off from a datacenter cannot tell whether its managers are well.</summary>
    private IEnumerable<NodeReport> HeardNodes(Instant now) =>
        board.Nodes(routing.SilenceMax, now).Select(node =>
        node.State == NodeState.Silent && reach.HiddenAt(now).Contains(node.Datacenter)
            ? node.Outdated(NodeState.Unknown)
            : node);

    /// <summary>Stands for another gate unless it answers.</summary>
    private NodeReport Unanswered(NodeId gate, Instant now) =>
        new(gate, NodeRole.Gate, NodeState.Silent) { Age = now - replicas.AnsweredAt(gate) };

    /// <summary>Carries out an order for this gate. The gate that a client asked also passes it on to
    /// managers: to the named one, or to all, as a worker's manager is not known here.</summary>
    private void Carry(Asked asked, DrainOrder order, bool isPassedOn, Turn turn)
    {
        if (order.Node == self && drain.Order(order.IsDraining)) replicas.Drain(order.IsDraining, turn);
        if (isPassedOn || topology.Gates.Contains(order.Node)) return;
        var managers = topology.Datacenters.SelectMany(datacenter => datacenter.Managers).ToList();
        var request = new ClientRequest.GetCluster(LocalOnly: true) { Drain = order };
        foreach (var manager in managers.Contains(order.Node) ? [order.Node] : managers)
            turn.Send(manager, new Message.ClientCall(0, asked.Hops + 1, request));
    }

    public NodeVerdict OnPreviewRoute(Asked asked, ClientRequest.PreviewRoute preview, Turn turn)
    {
        if (preview.Spec is { } spec) return OnPreviewJob(asked, preview, spec, turn);
        var (count, preferred, only) = preview.Datacenters;
        var request = new RoutingRequest(count, preview.CoresRequired, preferred, only)
        {
            Workload = JobWorkload.Unknown with { HasSlo = preview.HasSlo },
        };
        turn.Answer(
            asked.Caller, new ClientResponse.Routed(RoutingReport.Of(routing.Preview(request, turn.Now))));
        return NodeVerdict.Accepted;
    }

    /// <summary>A submission's key decides which gate places it, so every gate is asked.</summary>
    private NodeVerdict OnPreviewJob(Asked asked, ClientRequest.PreviewRoute preview, JobSpec spec, Turn turn)
    {
        var own = SubmissionCheck.Faults(spec, topology) is [_, ..] faults
            ? new ClientResponse.Invalid(faults)
            : placement.Preview(self, spec, preview.Owner, turn.Now);
        if (own is not ClientResponse.Routed routed || preview.LocalOnly)
        {
            turn.Answer(asked.Caller, own);
            return NodeVerdict.Accepted;
        }

        var others = forwarding.OtherMembers;
        if (!load.HasRoomFor(asked.Request, others.Count))
            return turn.TurnAway(asked, Refusals.TooManyRequests);
        return forwarding.Ask(
            others, preview with { LocalOnly = true }, new RouteGather(asked, routed, others), turn);
    }

    private ReplicaState StateOf(VsrReplica replica, Instant now) => new(
        replica.Group,
        replica.Status,
        replica.View,
        replica.Primary,
        replicas.Leads(replica.Group),
        replicas.HasLease(replica.Group, now),
        replica.Commit,
        replica.Op,
        Math.Max(1, replica.Incarnation));
}
