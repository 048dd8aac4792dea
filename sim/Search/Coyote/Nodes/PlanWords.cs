using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>Says what Coyote has drawn, because no program's name does.</summary>
internal static class PlanWords
{
    public static IEnumerable<string> Describe(Plan plan)
    {
        var datacenters = plan.Topology.Datacenters;
        yield return $"gates: {plan.Topology.Gates}; "
            + $"managers: {string.Join(" and ", datacenters.Select(datacenter => datacenter.Managers))}; "
            + $"cores of workers: {string.Join(" and ", datacenters[0].WorkerCores)}; "
            + $"failing attempts: {plan.Options.Workload.FailPerThousand / 10}%";
        if (plan.Faults is [PlannedFault.Replay replay])
            yield return $"every message comes again after {replay.After}";
        foreach (var submit in plan.Operations.OfType<PlannedOperation.Submit>())
        {
            var job = submit.Job.ToSpec();
            yield return $"{job.Name}, at {submit.At}: datacenters: {job.Datacenters.Count}; "
                + $"workflows: {job.Workflows.Count}; retryBudget: {job.RetryBudget}; "
                + $"retryBudgetPerWorkflow: {job.RetryBudgetPerWorkflow}; key: {submit.Key ?? "none"}"
                + (job.BestEffort is { Deadline: var deadline } ? $"; best effort within {deadline}" : "");
        }
    }
}
