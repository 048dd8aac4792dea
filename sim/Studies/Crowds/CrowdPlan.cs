using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Studies.Costs;

namespace Hyperscale.Det.Sim.Studies.Crowds;

/// <summary>A healthy cluster with default settings and unequal workers. Mixed jobs arrive about twice as
/// fast as it can run them.</summary>
public static class CrowdPlan
{
    private const int JobsPerUnit = 35;

    private static readonly PlanTopology Topology = new(
        Gates: 3,
        LedgerGroups: 64,
        [
            new PlanDatacenter("dc-a", Managers: 3, [16, 8, 8, 4, 4, 4]),
            new PlanDatacenter("dc-b", Managers: 3, [8, 8, 6, 4, 4, 2, 2]),
            new PlanDatacenter("dc-c", Managers: 3, [8, 4, 4, 3, 2, 1]),
        ],
        Clients: 3);

    /// <param name="unit">As in <see cref="MixedCrowd.JobOf"/>.</param>
    public static Plan Of(ulong seed, int jobs, Duration unit)
    {
        var plan = CostPlan.Of(datacenters: 1, workers: 1) with { Seed = seed, Topology = Topology };
        List<PlannedOperation.Submit> submissions =
        [
            .. Enumerable.Range(0, jobs).Select(i => new PlannedOperation.Submit(
                CostPlan.Begin + (unit * i / JobsPerUnit), i % Topology.Clients,
                MixedCrowd.JobOf(plan, i, unit), Watches: false)),
        ];
        // Time for all jobs to run one after the other.
        var end = submissions.Aggregate(submissions[^1].At, (sum, submit) =>
            sum + submit.Job.Workflows[0].Duration + submit.Job.Workflows[0].Timeout);
        return plan with { Operations = submissions, FaultsEnd = end + plan.SettleWithin };
    }
}
