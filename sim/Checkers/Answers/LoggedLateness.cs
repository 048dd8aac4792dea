using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Load.Answers;

namespace Hyperscale.Det.Sim.Checkers.Answers;

/// <summary>Measures at the target how much of a rate has not come in its time.</summary>
internal static class LoggedLateness
{
    // Shorter than the pause of a part, and no window ends in a spike.
    private const long WindowMs = 20_000;
    private const long PeakMs = 3000;

    // Workers begin at different times, and the manual lets a part be two seconds late.
    private const double SlackMin = 0.015;
    private const double AllowedDelayMs = 2000;

    /// <summary>The share of the whole load or of its busiest seconds, whichever is larger. Two halves of a
    /// spike are no spike.</summary>
    public static double Measure(World world, JobStatus job, string name)
    {
        var workflow = job.Spec.Workflows.First(one => one.Name == name);
        // A load that is late as a whole is not missing, and best effort plans only what has completed.
        if (job.Spec.Datacenters.Count == 1 || job.Spec.BestEffort is not null) return 0;
        if (job.Slots[^1].Moved is null || !NumbersModel.IsOneRequest(workflow)) return 0;
        if (workflow is not { WarmUp: null, DependsOn: [] }) return 0;
        var processes = job.Slots.Select(slot => slot.Datacenter).Distinct()
            .SelectMany(datacenter => world.Processes.Of(job.Id, datacenter))
            .Where(process => process.Workflow.Name == name && process.Machine is not null).ToList();
        if (processes.Count == 0) return 0;

        // If all parts have started again, the plan begins anew. A part that has reported nothing does so
        // even if it would resume.
        var first = processes.Min(one => one.StartedAt);
        var anew = processes.Where(one => one.ExitCode == 0).Min(one => (Instant?)one.StartedAt) ?? first;
        var sinceAnew = MeasureSince(anew, job, workflow, processes);
        if (workflow.RestartsOnRetry) return sinceAnew;
        return Math.Min(sinceAnew, MeasureSince(first, job, workflow, processes));
    }

    private static double MeasureSince(
        Instant began, JobStatus job, WorkflowSpec workflow, List<SimProcess> processes)
    {
        var times = processes.SelectMany(one => one.Machine!.Runs).Where(run => run.At >= began)
            .Select(run => (run.At - began).Milliseconds)
            .Order().ToList();
        var (plan, copies) = (new LoadPlanned(workflow), job.Spec.Datacenters.Copies);
        var inTime = times.CountBy(at => at / WindowMs)
            .Sum(window => Math.Min(window.Value, CountDue(window.Key * WindowMs, WindowMs) + 1));
        var peak = Enumerable.Range(0, (int)(plan.End / 1000)).Max(second => CountDue(second * 1000, PeakMs));
        var busiest = times.Index()
            .Select(first => times.Skip(first.Index).TakeWhile(at => at < first.Item + PeakMs).Count())
            .DefaultIfEmpty().Max();
        var slack = Math.Max(SlackMin, AllowedDelayMs / plan.End);
        return Math.Max(1 - (inTime / (plan.All * copies)) - slack, 0.95 - ((busiest + 1) / peak));

        double CountDue(long from, long length) => copies * plan.Between(from, from + length);
    }
}
