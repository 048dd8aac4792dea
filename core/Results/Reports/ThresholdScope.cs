using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Finds the numbers that a threshold is about.</summary>
internal static class ThresholdScope
{
    /// <summary>The runs of its workflow, each only with the numbers of its step, check or metric.</summary>
    public static IEnumerable<SlotWorkflow> Of(Threshold threshold, IEnumerable<SlotWorkflow> runs) => runs
        .Where(run => (threshold.Workflow is null || run.Workflow == threshold.Workflow))
        .Select(run => run with { Stats = StatsOf(threshold, run.Stats) });

    /// <summary>The numbers of some runs together.</summary>
    public static ThresholdNumbers Sum(JobSpec spec, IReadOnlyList<SlotWorkflow> runs) =>
        new(AttemptStats.Sum(runs.Select(run => run.Stats)))
        {
            Due = runs.Sum(run => run.DueIn(spec)),
            RateMillionths = RateOf(spec, runs),
        };

    public static AttemptStats StatsOf(Threshold threshold, AttemptStats stats)
    {
        if (threshold.OwnMetric is { } name)
            return AttemptStats.None with
            {
                Metrics = [.. stats.Metrics.Where(metric => metric.Name == name)],
            };
        if (threshold.Stage is not null) stats = KeepStage(threshold.Stage, stats);
        List<CheckCount> checks =
        [
            .. stats.Checks.Where(check => threshold.Step is null || check.Step == threshold.Step)
                .Where(check => threshold.Check is null || check.Name == threshold.Check),
        ];
        List<WaitStats> waits =
        [
            .. stats.Waits.Where(one => threshold.Step is null ? !one.IsOfGroup : threshold.Step == one.Step)
                .Select(one => one.IsOfGroup ? one with { Phase = null } : one),
        ];
        if (threshold.Step is null) return stats.WithoutParts() with { Checks = checks, Waits = waits };
        var rest = AttemptStats.None with { Ran = stats.Ran, Checks = checks, Waits = waits };
        var step = stats.Steps.Concat(stats.Groups).FirstOrDefault(step => step.Name == threshold.Step);
        return step is null ? rest : RequestCounts.Plus(rest, step);
    }

    /// <summary>One threshold for each step of each workflow, which it is about alone.</summary>
    public static IEnumerable<Threshold> Split(
        Threshold ofEachStep, JobSpec spec, IEnumerable<SlotWorkflow> runs) =>
        from run in runs
        where (ofEachStep.Workflow ?? run.Workflow) == run.Workflow
        let workflow = spec.Workflows[run.Index]
        where workflow.MakesLoad
        where ofEachStep.Stage is null || workflow.Stages.Any(stage => stage.Name == ofEachStep.Stage)
        group run.Stats.Steps.Select(step => step.Name) by run.Workflow into names
        // A workflow without steps is one.
        from step in names.SelectMany(part => part).Distinct().DefaultIfEmpty()
        select ofEachStep with { IsForEachStep = false, Workflow = names.Key, Step = step };

    /// <summary>Whether a datacenter has sent requests, and lacks their numbers by step or by stage. A very
    /// large result loses them.</summary>
    public static bool LacksParts(Threshold threshold, JobSpec spec, IEnumerable<SlotWorkflow> runs) => runs
        .Where(run => (threshold.Workflow ?? run.Workflow) == run.Workflow)
        .GroupBy(run => (run.Slot, run.Index - run.Part.Index))
        .Where(parts => parts.Any(run => run.Stats.Requests > 0))
        .Any(parts => spec.Workflows[parts.Key.Item2] is var workflow && (threshold.Stage is { } name
            ? workflow.Stages.Any(stage => stage.Name == name) && parts.All(run => run.Stats.Stages is [])
            : threshold.IsForEachStep && workflow.Scenario is not null
                && parts.All(run => run.Stats.Steps is [])));

    private static AttemptStats KeepStage(string name, AttemptStats stats) =>
        stats.Stages.FirstOrDefault(stage => stage.Name == name) is { } found
            ? found.Steps.Aggregate(
                AttemptStats.None with { Ran = found.Ran, Steps = found.Steps }, RequestCounts.Plus)
            : AttemptStats.None;

    // Datacenters make load at the same time. In each, workflows that depend on others come after them. There
    // is no load in their pauses. A part that has moved counts as one datacenter.
    public static Int128? RateOf(JobSpec spec, IReadOnlyList<SlotWorkflow> runs)
    {
        Int128? sum = null;
        foreach (var datacenter in runs.GroupBy(run => run.PartName, StringComparer.Ordinal))
        {
            var lengths = datacenter.ToLookup(run => run.Index, run => run.Stats.Ran);
            var loaded = spec.Workflows.Select((workflow, i) => workflow with
            {
                Duration = lengths[i].Aggregate(Duration.Zero, (time, ran) => time + ran),
                Pause = null,
            });
            var length = JobShape.EndsOf([.. loaded], workflow => workflow.Duration).Max();
            if (length <= Duration.Zero) continue;
            var requests = (Int128)datacenter.Sum(run => run.Stats.Requests);
            sum = (sum ?? 0) + (requests * 1_000_000 * 1_000_000_000 / length.Nanoseconds);
        }

        return sum;
    }
}

/// <summary>What a threshold compares.</summary>
public sealed record ThresholdNumbers(AttemptStats Stats)
{
    /// <summary>Requests that were due, sent or not.</summary>
    public long Due { get; init; } = Stats.Requests + Stats.Dropped;

    /// <summary>Millionths of a request a second; null without load.</summary>
    public Int128? RateMillionths { get; init; }

    /// <summary>Whether what the end has cut off counts too.</summary>
    public bool SeesOpenWork { get; init; }
}
