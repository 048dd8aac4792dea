using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Reports;

/// <content>The rule of <see cref="VerdictRules.Causes"/>: only a move was late. It must not change.
/// </content>
internal static partial class LateLoad
{
    public static LoadGap FindMoved(JobStatus job, WorkflowSpec workflow, List<SlotWorkflow> runs)
    {
        var whole = new Span(GetStart(workflow), workflow.Duration.Milliseconds, Lag: 0);
        var parts = job.Spec.Datacenters.Count == 1 || !runs.Exists(HasMoved)
            ? []
            : ListParts(job, workflow, runs, (same, began) =>
                same.Exists(HasMoved) ? ListSpansOfSlots(workflow, same, began) : [whole]);
        return CreateGap(workflow, runs, parts, lagOfAll: 0);
    }

    private static IEnumerable<Span> ListSpansOfSlots(
        WorkflowSpec workflow, IEnumerable<SlotWorkflow> all, long? began)
    {
        began = all.Where(run => !HasMoved(run)).Min(run => run.Stats.Began?.UnixMilliseconds) ?? began;
        var place = GetStart(workflow);
        foreach (var run in all)
        {
            var from = (GetStart(workflow) + run.Stats.Began?.UnixMilliseconds - began) ?? place;
            yield return new Span(from, from + run.Stats.Ran.Milliseconds, from - place);
            place = Math.Max(GetStart(workflow), run.Moved?.Start.Place?.Milliseconds ?? 0);
        }
    }
}
