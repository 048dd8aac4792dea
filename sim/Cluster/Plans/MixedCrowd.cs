using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Draws many short jobs of all shapes. Each of them fits the cluster.</summary>
public static class MixedCrowd
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    /// <summary>The profile with a crowd, and with a larger cluster for it.</summary>
    internal static Profile In(Profile profile) => profile with
    {
        GatesMin = 2,
        DatacentersMin = 2,
        WorkersMin = 2,
        WorkersMax = 4,
        WorkerCoresMax = 8,
        HasMixedCrowd = true,
        InvariantsEvery = 256,
        HasShortLogs = false,
    };

    /// <summary>Lets 100 to 300 more jobs arrive within 1 to 30 seconds.</summary>
    internal static Plan AddTo(Plan plan)
    {
        var rng = Rng.Stream(plan.Seed, "mixed crowd");
        var (begin, within) = (rng.Between(Second * 10, Second * 30), Second * rng.Pick([1, 10, 30]));
        var jobs = Enumerable.Range(0, (int)rng.Between(100, 300)).Select(i => new PlannedOperation.Submit(
            begin + rng.Between(Duration.Zero, within),
            (int)rng.Below(plan.Topology.Clients),
            JobOf(plan, i, Second),
            Watches: rng.Chance(1, 3)));
        var gate = plan.Options.Gate with
        {
            // So low that the crowd reaches it.
            ResumedAtOnce = rng.Pick([1, 8, plan.Options.Gate.ResumedAtOnce]),
            Capacity = plan.Options.Gate.Capacity with { JobMaxWait = plan.SettleWithin },
        };
        return plan with
        {
            Operations = [.. plan.Operations, .. jobs],
            Options = plan.Options with { Gate = gate },
        };
    }

    /// <summary>A job with one workflow. Most are small and short, and run in any one datacenter.</summary>
    /// <param name="unit">Jobs take a fifth of it to ten times as long, and 1.7 times on average.</param>
    public static PlannedJob JobOf(Plan plan, int number, Duration unit)
    {
        var rng = Rng.Stream(plan.Seed, "job of the mixed crowd", "", (ulong)number);
        var names = plan.Topology.Datacenters.Select(datacenter => datacenter.Name).ToList();
        while (true)
        {
            var length = rng.Chance(1, 10)
                ? rng.Between(unit * 4, unit * 10)
                : rng.Between(unit / 5, unit * 2);
            var cores = rng.Pick([1, 1, 1, 1, 1, 2, 2, 2, 3, 4, 4, 6]);
            var work = new PlannedWorkflow(WorkflowKind.Exec, cores, length, Second, [])
            {
                Workers = rng.Chance(1, 6) ? (int)rng.Between(2, 3) : 1,
            };
            var job = new PlannedJob(
                $"crowd-{number}",
                Datacenters: rng.Chance(1, 10) ? (int)rng.Between(2, 3) : 1,
                Preferred: rng.Chance(1, 8) ? [rng.Pick(names)] : [],
                Only: rng.Chance(1, 6) ? [.. names.Where(_ => rng.Chance(1, 2))] : [],
                RetryBudget: null, RetryBudgetPerWorkflow: null, BestEffort: null, [work])
            {
                Target = plan.Targets[0].Host,
            };
            if (plan.Topology.Fits(job.ToSpec())) return job;
        }
    }
}
