using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>An attempt whose numbers are in a job's result.</summary>
/// <param name="Index">Of its workflow in the job. Each worker of a workflow has its own.</param>
internal sealed record CountedAttempt(
    SlotStatus Slot, int Index, WorkflowSpec Workflow, string Worker, AttemptStats Stats)
{
    /// <summary>For how long it may have made load that its numbers lack.</summary>
    public Duration Unknown { get; private init; }

    /// <summary>The pause after it, as far as its manager knows.</summary>
    public Duration Gap { get; private init; }

    /// <summary>Whether a later attempt has started its load from the beginning.</summary>
    public bool IsRepeated { get; private init; }

    /// <summary>Whether its part of the load has completed, here or after a move.</summary>
    public bool IsInPlan { get; private init; }

    /// <summary>Whether its part has moved away.</summary>
    public bool HasHeir { get; private init; }

    /// <summary>The slot that had its part at the start.</summary>
    public int Part => Slot.Moved?.Part ?? Slot.Slot;

    /// <summary>By slot, workflow and time. A slot without a result has one sum for each workflow.</summary>
    public static List<CountedAttempt> ListAll(JobStatus job) =>
    [
        .. from slot in job.Slots
           let last = job.Slots.Last(one => (one.Moved?.Part ?? one.Slot) == (slot.Moved?.Part ?? slot.Slot))
           from attempt in ListIn(job, slot)
           where slot.Moved?.Workflows[attempt.Index].IsDone != true
           let heir = job.Slots.FirstOrDefault(one => one.Moved?.From == slot.Slot)?.Moved
           let restarts = heir?.Workflows[attempt.Index].IsDone == false && StartsAgain(attempt.Workflow)
           select attempt with
           {
               IsInPlan = last.Outcome?.State == SlotState.Completed,
               HasHeir = heir is not null,
               IsRepeated = attempt.IsRepeated || restarts,
           },
    ];

    private static bool StartsAgain(WorkflowSpec workflow) =>
        workflow.Kind != WorkflowKind.Http || workflow.RestartsOnRetry;

    private static IEnumerable<CountedAttempt> ListIn(JobStatus job, SlotStatus slot)
    {
        var workflows = job.Spec.Workflows;
        foreach (var (index, _, worker, stats) in slot.Outcome is null ? slot.Workflows : [])
            yield return new(slot, index, workflows[index], worker, stats);
        foreach (var result in slot.Outcome?.Workflows ?? [])
        {
            var workflow = workflows[result.Workflow];
            var last =
                new CountedAttempt(slot, result.Workflow, workflow, result.Worker, result.Outcome.Stats);
            foreach (var earlier in result.Earlier)
                yield return last with
                {
                    Worker = earlier.Worker,
                    Stats = earlier.Stats,
                    Unknown = earlier.Unknown,
                    Gap = earlier.Gap,
                    IsRepeated = StartsAgain(workflow),
                };
            yield return last with { Unknown = result.Outcome.Unknown };
        }
    }
}
