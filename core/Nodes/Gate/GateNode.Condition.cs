using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Series;

namespace Hyperscale.Det.Nodes.Gate;

/// <content>What probes and metrics read of a gate.</content>
public sealed partial class GateNode : IServingNode
{
    /// <summary>Jobs that wait for their start, in the groups that this gate leads.</summary>
    public int WaitingJobs => LedGroups.SelectMany(Ledger.In).Count(job => job.State == JobState.Accepted);

    /// <summary>For each datacenter, the cores that the open jobs of this gate's groups use or wait for.
    /// </summary>
    public IReadOnlyList<(string Datacenter, int Cores)> CountWantedCores()
    {
        var wanted = (from job in LedGroups.SelectMany(Ledger.In)
                      where !job.IsEnded && !job.IsHeld
                      from slot in job.Slots
                      where slot.IsOpen
                      let needs = _slots.Works.Find(job.Id)?.GetDemand(job).Needs
                      select (slot.Datacenter, Cores: needs?.CoresAtPeak ?? 0)).ToList();
        return
        [
            .. _topology.Datacenters.Select(one =>
                (one.Name, wanted.Where(slot => slot.Datacenter == one.Name).Sum(slot => slot.Cores))),
        ];
    }

    /// <summary>The jobs with load that run or have just ended. Only the gate with the lease of their group
    /// has them, so no number counts twice.</summary>
    public ShownLoads LoadsAt(Instant now)
    {
        var wall = _replicas.Clock.At(now);
        var jobs = LedGroups.Where(group => HasLease(group, now)).SelectMany(Ledger.In)
            .Where(job => job.State != JobState.Accepted && !(wall - job.Ended >= ShownLoads.Linger))
            .Where(job => job.Parent is null && job.Spec.Workflows.Any(workflow => workflow.MakesLoad))
            .Where(job => !_slots.Broken.Has(job))
            .ToLookup(job => job.IsEnded);
        var shown = jobs[false].Concat(jobs[true].Reverse()).Take(ShownLoads.JobsMax).ToList();
        return new(
            wall, [.. shown.Select(job => JobScope.Run(job.Id, () => _slots.Works.GetGauges(job, now)))],
            jobs.Sum(same => same.Count()) - shown.Count);
    }

    /// <summary>What the managers have told about themselves and their workers.</summary>
    public IEnumerable<NodeReport> HeardNodes(Instant now) => _board.Nodes(_routing.SilenceMax, now);

    /// <summary>The recent crashes of this gate, and of all managers and workers.</summary>
    public IReadOnlyList<NodeCrash> ListCrashes(Instant now) =>
        [.. _replicas.Crashes.List(now), .. HeardNodes(now).SelectMany(node => node.Crashes)];

    public ClusterHistory History => _replicas.History.Own;

    /// <inheritdoc/>
    public bool DiskHangs => _replicas.DiskHangs;

    /// <inheritdoc/>
    public string? WhyNotReady(Instant now) => Replicas.Count > 0
        ? _strangers.WhyNotServing(now) ?? _replicas.WhyNotReady(now)
        : WhyAlone is { } why ? $"{Id} reaches no quorum: {why}" : null;

    // A gate that keeps no group only forwards, and gets no heartbeats of replicas.
    private string? WhyAlone
    {
        get
        {
            var keepers = _topology.ReplicasOfGroup(0);
            var alive = Membership.Others.Where(other => other.State == MemberState.Alive);
            var silent = keepers.Except(alive.Select(other => other.Node)).ToList();
            return silent.Count * 2 < keepers.Count ? null : $"no answer from {string.Join(", ", silent)}";
        }
    }
}
