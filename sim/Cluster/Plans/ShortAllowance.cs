using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Leaves jobs almost no time beyond their own work, in a third of the seeds. So a time limit must
/// stand still while a workflow waits for cores.</summary>
internal static class ShortAllowance
{
    // Each worker gets so many, one after the other.
    private const int Rounds = 8;

    private static readonly Duration Second = Duration.FromSeconds(1);

    public static Plan AddTo(Plan plan)
    {
        if (!Rng.Stream(plan.Seed, "short allowance").Chance(1, 3)) return plan;

        var datacenter = plan.Topology.Datacenters[0];
        var cores = datacenter.WorkerCores.Max();
        var workers = datacenter.WorkerCores.Count(own => own == cores);
        var workflow = new PlannedWorkflow(WorkflowKind.Exec, cores, Second * 2, Second, []);
        var job = new PlannedJob(
            "wide", Datacenters: 1, Preferred: [], Only: [datacenter.Name], RetryBudget: 0,
            RetryBudgetPerWorkflow: 0, BestEffort: null, [.. Enumerable.Repeat(workflow, Rounds * workers)])
        {
            Target = plan.Targets[0].Host,
        };
        var gate = plan.Options.Gate with { DefaultDeadlineAllowance = Second * 2 };
        return plan with
        {
            Options = plan.Options with { Gate = gate },
            Operations = [.. plan.Operations, new PlannedOperation.Submit(Second * 5, 0, job, Watches: true)],
        };
    }
}
