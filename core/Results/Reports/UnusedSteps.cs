using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Names the steps of an ended workflow that have no request in the result.</summary>
/// <remarks>The numbers do not say why a step never ran. So a note names the cause only if there can be no
/// other, and else lists those that are possible.</remarks>
internal static class UnusedSteps
{
    private const int NamedMax = 8;

    /// <summary>One note for the steps with the same causes.</summary>
    /// <param name="runs">All that count, of this workflow.</param>
    public static IEnumerable<string> NotesOn(WorkflowSpec workflow, IReadOnlyList<SlotWorkflow> runs)
    {
        if (runs.Any(run => run.State is null) || StepCounts.Of(workflow, runs) is not { } steps)
            return [];
        return steps.All.Index()
            .Where(step => step.Item.Requests == 0)
            .GroupBy(
                step => Why(workflow, runs, steps, step.Index),
                step => step.Item.Spec.Name, StringComparer.Ordinal)
            .Select(same => $"workflow '{workflow.Name}': {Named([.. same])} never ran{same.Key}");
    }

    private static string Why(
        WorkflowSpec workflow, IReadOnlyList<SlotWorkflow> runs, StepCounts counts, int index)
    {
        var steps = counts.All;
        var (before, step) = (steps[..index], steps[index].Spec);
        var afterWarmUp = workflow.WarmUp is null ? "" : " after the warm-up";
        var isUnsent =
            runs.Any(run => run.Stats.Dropped > 0 || run.Stats.ErrorKinds.Any(kind => kind.IsAboutRows));
        if (step.Branch is null && step.Conditions.Any() && !step.Loops.Any(loop => loop.HasRounds)
            && !before.Exists(one => one.Errors > 0 && one.Spec.Loops.Intersect(step.Loops).Any())
            && !isUnsent && steps.Skip(index).Any(one => one.Requests > 0))
            return $"{afterWarmUp}, because its 'if' never held";
        var wall = before.Find(one =>
            one.Spec is { IsOptional: false, Branch: null } && one.Requests > 0
            && one.Errors == one.Requests);
        if (wall is not null) return $"{afterWarmUp}, because step '{wall.Spec.Name}' always failed";

        var causes = new List<string>();
        if (step.Conditions.Any()) causes.Add("its 'if' never held");
        if (step.Loops.Any(loop => loop.ForEach is not null)) causes.Add("its forEach never had an item");
        if (step.Branch is { } list && !counts.WasChosen(list)) causes.Add("its list was never chosen");
        if (workflow.Scenario!.Steps[0].IsSetup && steps.TrueForAll(one => one.Requests == 0))
            causes.Add("no user got through its setup");
        if (before.Exists(one => one.Errors > 0)) causes.Add("an earlier step failed");
        if (isUnsent) causes.Add("a request could not be sent");
        causes.Add(runs.All(run => run.State == AttemptState.Completed)
            ? "the duration was too short"
            : "the workflow ended early");
        return causes is [var only] && workflow.WarmUp is null
            ? $", because {only}"
            : $"{afterWarmUp}. Possible causes: {string.Join("; ", causes)}";
    }

    public static string Named(List<string> names) => (names.Count == 1 ? "step " : "steps ")
        + string.Join(", ", names.Take(NamedMax).Select(name => $"'{name}'"))
        + (names.Count > NamedMax ? $" and {names.Count - NamedMax} more" : "");
}
