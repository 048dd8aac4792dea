using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>Compares the workers of datacenters with those that a job needs.</summary>
public static class WorkerFit
{
    /// <summary>The fault of a job that can never start, because too few datacenters have the workers for it
    /// or could have them; else null.</summary>
    public static JobFault? FindFault(JobSpec spec, int minDcs, IReadOnlyList<DatacenterView> datacenters)
    {
        if (spec.Datacenters.Shares.Count > 0) spec = spec with { Datacenters = spec.Datacenters.AtStart() };
        var allowed = datacenters.Where(dc => spec.Datacenters.Allows(dc.Name)).ToList();
        var fit = allowed.Count(dc => !IsTooSmall(dc, ListNeeds(spec)));
        if (allowed.Count < minDcs || fit >= minDcs) return null;
        var worst = spec.Workflows
            .OrderBy(workflow => allowed.Count(dc => !IsTooSmall(dc, [CoreNeed.Of(workflow)])))
            .ThenByDescending(workflow => workflow.Cores).First();
        var need = CoreNeed.Of(worst);
        var index = spec.Workflows.TakeWhile(workflow => workflow != worst).Count(w => w.Part.Index == 0);
        var (field, text) = need.Workers > 1
            ? ("workers", TooFew())
            : ("cores", TooSmall());
        return new JobFault($"$.workflows[{index}].{field}", JobLimits.Clip(text));

        string TooSmall()
        {
            var lack = fit == 0
                ? "no worker is large enough"
                : $"the job needs {minDcs} datacenters with a large enough worker; there are {fit}";
            var sizes = string.Join(", ", allowed.Select(dc => $"{dc.Name} {dc.LargestWorkerCores}"));
            return $"{lack}: workflow {worst.Name} needs {need.Cores} cores; the largest workers have: "
                + sizes;
        }

        string TooFew()
        {
            var lack = fit == 0
                ? "no datacenter has enough workers"
                : $"the job needs {minDcs} datacenters with enough workers; there are {fit}";
            var counts = string.Join(", ", allowed.Select(dc => $"{dc.Name} {dc.WorkersWith(need.Cores)}"));
            return $"{lack}: workflow {worst.Name} needs {need}; there are: {counts}";
        }
    }

    private static List<CoreNeed> ListNeeds(JobSpec spec) =>
        [.. spec.Workflows.Where(workflow => workflow.Part.Index == 0).Select(CoreNeed.Of)];

    private static bool IsTooSmall(DatacenterView dc, List<CoreNeed> needs) =>
        dc is { IsFresh: true, IsGathering: false, Workers: > 0 }
        && needs.Any(need => dc.WorkersWith(need.Cores) < need.Workers);
}
