using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>The job files of the router's world. Each has one request.</summary>
internal static class ModelJobs
{
    public static PlannedJob JobOf(
        int cores, Duration length, SloSpec? slo, string[] preferred, string[] only)
    {
        var work = new PlannedWorkflow(WorkflowKind.Http, cores, length, Duration.FromSeconds(1), []);
        return new PlannedJob("job", 1, preferred, only, null, null, null, [work]) { Slo = slo };
    }
}
