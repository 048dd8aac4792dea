using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>More jobs, once the cluster has got over its faults. No outage excuses them, so they show what a
/// fault has left behind, such as cores that nobody frees.</summary>
internal static class LateJobs
{
    private const int Count = 10;

    private static readonly Duration Spread = Duration.FromSeconds(6);

    public static Plan AddTo(Plan plan, Profile profile)
    {
        var rng = Rng.Stream(plan.Seed, "late jobs");
        var heals = plan.Faults.All(fault => !fault.IsLasting && fault.Family != FaultFamily.QuorumLoss);
        var isStormy = plan.Options.Families.Except(FaultFamilies.OfWorkloads).Count() > 1;
        if (!heals || !isStormy || plan.Goodput is not null || !rng.Chance(1, 2)) return plan;

        var from = plan.FaultsEnd + FaultHits.AftermathMax + Duration.FromSeconds(1);
        var shape = profile with { JobsMin = Count, JobsMax = Count, CrowdMax = 0 };
        var jobs =
            OperationGenerator.Generate(rng.Next(), shape, plan.Topology).OfType<PlannedOperation.Submit>()
            .Take(Count).Select((one, i) => new PlannedOperation.Submit(
                rng.Between(from, from + Spread), one.Client,
                one.Job with { Name = $"late-{i}", Target = plan.Targets[0].Host },
                Watches: true));
        var look = new PlannedOperation.ClusterStatus(from + Spread, Client: 0);
        return plan with { Operations = [.. plan.Operations, .. jobs, look] };
    }
}
