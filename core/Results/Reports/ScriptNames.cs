using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Reports;

/// <summary>The steps, checks and metrics of a script show only when it runs, and their number is limited. So
/// a threshold can name one that never came, or one whose numbers are partly in <c>other</c>.</summary>
internal static class ScriptNames
{
    private const string Other = NamedSums.Other;

    /// <summary>Why the name in a threshold has no whole numbers; null if it has, or if there is no name.
    /// </summary>
    /// <param name="all">Of the whole job.</param>
    public static string? GapOf(Threshold threshold, JobSpec spec, IEnumerable<SlotWorkflow> all)
    {
        if ((threshold.Step ?? threshold.Check ?? threshold.OwnMetric) is null) return null;
        var runs = all.Where(run => (threshold.Workflow ?? run.Workflow) == run.Workflow)
            .ToList();
        var scripts = ScriptsIn(spec, runs).ToList();
        if (scripts.Count == 0) return null;
        // A result that is too large loses its steps.
        if (scripts.Exists(parts => parts.Sum(part => part.Steps.Sum(step => step.Requests))
                < parts.Sum(part => part.Requests)))
            return "some workers did not report the names of the script";
        if (scripts.Exists(parts => parts.Any(part => MayHide(part, threshold))))
            return $"a script has too many names, so some of its numbers may be in '{Other}'";
        return runs.Exists(run => Has(run.Stats, threshold)) ? null
            : threshold.OwnMetric is not null
                ? "no script has an own metric of this name; requests are judged without 'metric'"
            : threshold.Metric == ThresholdMetric.CheckRate
                ? "no check has this name and step; the step of a k6 check is its group"
            : "no row of requests has this name; it includes the groups, and ids in a path are ':id'";
    }

    public static IEnumerable<string> NotesOn(JobStatus status, IReadOnlyList<SlotWorkflow> runs)
    {
        var cuts =
            from parts in ScriptsIn(status.Spec, runs)
            from cut in CutsIn([.. parts])
            select $"workflow '{parts.Key}': {cut}";
        var gaps =
            from threshold in status.Spec.Thresholds
            where !status.Spec.IsOnAfter(threshold)
            let gap = status.IsTerminal ? GapOf(threshold, status.Spec, runs) : null
            where gap is not null
            select $"threshold {threshold.Described} measured nothing: {gap}";
        return cuts.Concat(gaps);
    }

    // Only a script whose requests were read one by one says when it began, and has names.
    private static IEnumerable<IGrouping<string, AttemptStats>> ScriptsIn(
        JobSpec spec, IEnumerable<SlotWorkflow> runs) => runs
        .Where(run => spec.Workflows[run.Index].Tool is not null)
        .GroupBy(run => run.Workflow, run => run.Stats, StringComparer.Ordinal)
        .Where(parts => parts.Any(part => part.Began is not null));

    private static bool Has(AttemptStats stats, Threshold threshold) =>
        threshold.OwnMetric is { } name ? stats.Metrics.Any(metric => metric.Name == name)
        : threshold.Metric != ThresholdMetric.CheckRate ? stats.Steps.Any(step => step.Name == threshold.Step)
        : stats.Checks.Any(check =>
            (threshold.Step ?? check.Step) == check.Step && (threshold.Check ?? check.Name) == check.Name);

    private static bool MayHide(AttemptStats stats, Threshold threshold)
    {
        if (threshold.OwnMetric is not null) return IsCut(stats.Metrics) && !Has(stats, threshold);
        if (threshold.Metric != ThresholdMetric.CheckRate)
            return IsCut(stats.Steps) && !Has(stats, threshold);
        // Only both names together mean a single check.
        var isSingle = threshold is { Step: not null, Check: not null };
        return IsCut(stats.Checks) && !(isSingle && Has(stats, threshold));
    }

    private static IEnumerable<string> CutsIn(List<AttemptStats> parts)
    {
        if (IsCut(parts.Select(part => part.Steps).Aggregate(StepStats.Merge)))
            yield return $"the script has too many names of requests, so some count as '{Other}'; give "
                + $"similar requests one name, to have fewer than {JobLimits.ScriptStepsMax}";
        if (IsCut(parts.Select(part => part.Checks).Aggregate(CheckCount.Merge)))
            yield return $"the script has too many names of checks, so some count as '{Other}'";
        if (IsCut(parts.Select(part => part.Metrics).Aggregate(ScriptMetric.Merge)))
            yield return $"the script has too many metrics, so some count as '{Other}'; use fewer than "
                + $"{ScriptMetric.CountMax}, with its groups and transactions";
    }

    private static bool IsCut(IReadOnlyList<StepStats> steps) => steps is [.., { Name: Other }];

    private static bool IsCut(IReadOnlyList<CheckCount> all) => all is [.., { Step: Other, Name: Other }];

    private static bool IsCut(IReadOnlyList<ScriptMetric> metrics) => metrics is [.., { Name: Other }];
}
