using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>Spreads a workflow with <c>workers</c> over them: it becomes as many workflows of the same name,
/// one after the other in the job.</summary>
public static class WorkflowParts
{
    /// <param name="workers">How many workers each workflow is for.</param>
    public static IReadOnlyList<WorkflowSpec> Spread(
        IReadOnlyList<WorkflowSpec> workflows, IReadOnlyList<int> workers)
    {
        if (workers.All(count => count == 1)) return workflows;
        var first = new int[workers.Count];
        for (var i = 1; i < first.Length; i++) first[i] = first[i - 1] + workers[i - 1];
        return
        [
            .. workflows.SelectMany((workflow, i) => Enumerable.Range(0, workers[i]).Select(
                part => workflow with
                {
                    Part = new WorkflowPart(part, workers[i]),
                    DependsOn =
                        [.. workflow.DependsOn.SelectMany(d => Enumerable.Range(first[d], workers[d]))],
                })),
        ];
    }

    /// <summary>The workflow and its other parts, as indices in the job; only itself if it runs on one
    /// worker.</summary>
    public static IEnumerable<int> Of(IReadOnlyList<WorkflowSpec> workflows, int workflow)
    {
        var part = workflows[workflow].Part;
        return Enumerable.Range(workflow - part.Index, part.Count);
    }

    /// <summary>Checks workflows from another node: the parts of one are complete, in order and
    /// alike.</summary>
    internal static void Check(ref FieldReader reader, IReadOnlyList<WorkflowSpec> workflows)
    {
        for (var i = 0; i < workflows.Count && reader.Fault is null; i++)
        {
            var part = workflows[i].Part;
            if (part.Count == 1 && part.Index == 0) continue;
            var isComplete = part.Index < part.Count && part.Index <= i
                && i - part.Index + part.Count <= workflows.Count;
            if (!isComplete || !IsAlike(workflows[i], workflows[i - part.Index], part.Index))
                reader.Fail($"workflows[{i}]: part {part.Index} of {part.Count} is out of place");
        }
    }

    private static bool IsAlike(WorkflowSpec workflow, WorkflowSpec first, int index) =>
        first.Part == workflow.Part with { Index = 0 }
        && (index == 0 || workflow.Cores == first.Cores)
        && workflow.Pause == first.Pause
        && workflow.DependsOn.SequenceEqual(first.DependsOn);
}
