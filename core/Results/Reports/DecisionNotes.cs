using System.Globalization;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports;

/// <summary>What the decisions have done to a job. The gates store how they placed it, and its numbers tell
/// the rest.</summary>
public static class DecisionNotes
{
    // Further datacenters and workflows are only counted.
    private const int NamesMax = 3;

    public static IReadOnlyList<DecisionNote> Of(JobStatus job) =>
        Of(job, [.. job.Slots.SelectMany(slot => SlotWorkflows.Of(job, slot))]);

    internal static IReadOnlyList<DecisionNote> Of(JobStatus job, IReadOnlyList<SlotWorkflow> runs)
    {
        var workflows = runs.GroupBy(run => run.Index - run.Part.Index)
            .Select(same => (Spec: job.Spec.Workflows[same.Key], Runs: same.ToList())).ToList();
        IEnumerable<DecisionNote> all =
        [
            .. job.Decisions,
            .. workflows.SelectMany(one => DescribeGuards(one.Spec, one.Runs)),
            .. workflows.SelectMany(one => DescribeSlo(job, one.Spec, one.Runs)).Take(NamesMax),
            .. DescribeBestEffort(job),
        ];
        return [.. all.OrderBy(note => note.Ad)];
    }

    private static IEnumerable<DecisionNote> DescribeGuards(WorkflowSpec workflow, List<SlotWorkflow> runs)
    {
        foreach (var time in runs.Select(run => run.Stats.Guarded).Aggregate(GuardTime.Merge))
        {
            var places = JoinNames(runs
                .Where(run => run.Stats.Guarded.Any(one => one.Resource == time.Resource))
                .Select(run => run.Datacenter));
            var (field, isPaused) = time.Resource switch
            {
                GuardDimension.Cpu => ("cpuPercent", true),
                GuardDimension.Memory => ("memoryBytes", false),
                GuardDimension.FileDescriptors => ("fileDescriptors", false),
            };
            var isThrottled = time.Throttled > Duration.Zero;
            var what = isThrottled && isPaused && !workflow.MakesLoad && workflow.Budget?.CpuPercent is null
                ? $"throttled for {FormatSeconds(time.Throttled)}, because it used more CPU than its cores"
                : isThrottled && (isPaused || workflow.Kind != WorkflowKind.Tool)
                ? $"throttled for {FormatSeconds(time.Throttled)} at its budget.{field}, so "
                + workflow.Kind switch
                {
                    WorkflowKind.Exec => "it ran slower",
                    WorkflowKind.Http when !isPaused => "it started no more users",
                    WorkflowKind.Http or WorkflowKind.Tool => "its numbers include pauses of the generator",
                }
                : $"warned for {FormatSeconds(time.Warned)} near its budget.{field}; "
                    + "a warning changes no numbers";
            yield return new(
                DecisionNote.Guards, $"guard: workflow '{workflow.Name}' in {places} was {what}");
        }
    }

    private static IEnumerable<DecisionNote> DescribeSlo(
        JobStatus job, WorkflowSpec workflow, List<SlotWorkflow> runs)
    {
        if (job.Spec.Slo is not { } slo) yield break;
        var steps = (from run in runs.OrderBy(run => run.Datacenter, StringComparer.Ordinal)
                     from step in ListLatencies(run.Stats)
                     group step.Latency by (step.Name, run.Datacenter) into same
                     select (same.Key.Name, same.Key.Datacenter, All: same.Aggregate((a, b) => a.Merge(b))))
            .ToList();
        var miss = new LatencySlo(slo.P50Ms, slo.P95Ms, slo.P99Ms)
            .FindMiss(steps, (step, percent) => step.All.Quantile(percent * 10_000).Milliseconds);
        if (miss is not var (percent, wanted, slow)) yield break;

        var name = slow.MaxBy(one => one.Ms).Request.Name;
        var slowest = slow.FindAll(one => one.Request.Name == name);
        yield return new(DecisionNote.Slo,
            $"slo: the job wants p{percent} within {wanted} ms, but {Describe(name)} "
            + $"takes {JoinNames(slowest.Select(one => $"{one.Ms} ms in {one.Request.Datacenter}"))}. "
            + "An slo only steers later jobs, and is not a threshold");

        // A script can send a step to any host, whatever URL its job has.
        string Describe(string step) =>
            step != "" && (workflow.Kind != WorkflowKind.Http || steps.Exists(one => one.Name != step))
                ? $"step '{step}' of workflow '{workflow.Name}'"
                : JobTargets.Of(workflow, job.IsMasked).ToList() is [var only]
                    ? only
                    : $"workflow '{workflow.Name}'";
    }

    private static IEnumerable<(string Name, LatencyHistogram Latency)> ListLatencies(AttemptStats stats) =>
        stats.Steps.Select(step => (step.Name, step.Latency)).DefaultIfEmpty(("", stats.Latency));

    private static IEnumerable<DecisionNote> DescribeBestEffort(JobStatus job)
    {
        if (job is not { State: JobState.Completed, Spec.BestEffort.Enabled: true }) yield break;
        var left = job.Slots.Where(slot => slot.Outcome?.State != SlotState.Completed)
            .Where(slot => job.HeirOf(slot) is null).ToList();
        if (left.Count == 0) yield break;
        var names = left.Select(slot => slot.Datacenter == "" ? "a datacenter that was never found"
            : $"{slot.Datacenter} ({(slot.Outcome is null ? "no result" : "not completed")})");
        yield return new(DecisionNote.Retries,
            $"best effort: the job completed with {job.Spec.Datacenters.Count - left.Count} of "
            + $"{job.Spec.Datacenters.Count} datacenters, and left out {JoinNames(names)}");
    }

    private static string JoinNames(IEnumerable<string> names)
    {
        var all = names.Distinct(StringComparer.Ordinal).ToList();
        return string.Join(", ", all.Take(NamesMax))
            + (all.Count > NamesMax ? $" and {all.Count - NamesMax} more" : "");
    }

    private static string FormatSeconds(Duration time) =>
        string.Create(CultureInfo.InvariantCulture, $"{Math.Max(1, (time.Milliseconds + 500) / 1000)} s");
}
