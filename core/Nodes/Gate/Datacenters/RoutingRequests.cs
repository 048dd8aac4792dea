using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>What the router must know of a job.</summary>
public static class RoutingRequests
{
    public static RoutingRequest Of(JobSpec spec, string? owner) =>
        Of(spec, owner, new JobNeeds(spec.Workflows));

    /// <param name="needs">In each of the datacenters.</param>
    public static RoutingRequest Of(JobSpec spec, string? owner, JobNeeds needs)
    {
        var (count, preferred, only) = spec.Datacenters.AtStart();
        var tools = spec.Workflows.Select(workflow => workflow.Tool).OfType<ToolSpec>()
            .Select(tool => ToolRules.Of(tool.Tool).Name);
        return new(count, needs.CoresAtPeak, preferred, only)
        {
            Demand = needs,
            Workload = WorkloadOf(spec, owner),
            Tools = [.. tools.Distinct()],
            Earlier = spec.Baseline,
            WaitsForWorkers = spec.MaxWait is not null,
        };
    }

    internal static JobWorkload WorkloadOf(JobSpec spec, string? owner) => new(
        WorkflowRequests.IdentifyWork(spec, owner),
        WorkflowRequests.ListTargets(spec.AllWorkflows),
        HasSlo: spec.Slo is not null);
}
