using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>What a slot takes over from one whose datacenter was lost.</summary>
/// <param name="Part">The slot that had this part at the job's start.</param>
/// <param name="From">The slot that was lost.</param>
/// <param name="Workflows">In the job's order.</param>
[Encoded]
public sealed partial record MovedPart(
    [Field(1, Max = JobLimits.DatacentersMax - 1)] int Part,
    [Field(2, Max = JobLimits.DatacentersMax - 1)] int From,
    [Field(3, CountMax = JobLimits.WorkflowsMax)] IReadOnlyList<MovedWorkflow> Workflows)
{
    /// <summary>The workflows that a slot runs: its part of each, and after a move only the rest.</summary>
    public static IReadOnlyList<WorkflowSpec> WorkflowsOf(JobSpec job, int slot, MovedPart? moved)
    {
        if (!job.Datacenters.HasParts && moved is null) return job.Workflows;
        var part = moved?.Part ?? slot;
        var whole = job.Workflows.Select(workflow => workflow with
        {
            // Any job's part goes on in a new slot if its datacenter has new managers.
            LoadPart = (job.Datacenters.PartOf(part, workflow) ?? new LoadPart(part, [])) with
            {
                HasMoved = moved is not null,
            },
        });
        return [.. whole.Select((workflow, index) => moved?.RestOf(workflow, index) ?? workflow)];
    }

    /// <summary>Whether it is about these workflows, and an earlier slot of this job.</summary>
    internal bool Fits(JobSpec job, int slot) =>
        Part < job.Datacenters.Count && From < slot && Workflows.Count == job.Workflows.Count;

    private WorkflowSpec RestOf(WorkflowSpec workflow, int index)
    {
        var (start, isDone, _) = Workflows[index];
        var hasBegun = Workflows.Skip(index - workflow.Part.Index).Take(workflow.Part.Count)
            .Any(one => one.IsDone || one.Start.Place > Duration.Zero);
        var rest = isDone ? WorkflowRest.Of(workflow, workflow.Duration) : start.RestOf(workflow);
        return rest with { IsDone = isDone, Pause = hasBegun ? null : workflow.Pause };
    }
}

/// <param name="Start">In the whole of its part.</param>
/// <param name="IsDone">Whether it has completed already.</param>
/// <param name="Requests">That the lost slot had reported.</param>
[Encoded]
public sealed partial record MovedWorkflow(
    [Field(1)] ResumePoint Start,
    [Field(2, Presence.Optional)] bool IsDone,
    [Field(3, Presence.Optional, Max = JobLimits.CountMax)] long Requests);
