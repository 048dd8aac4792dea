using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs;

/// <summary>The course of a job in one datacenter, if every workflow starts as early as possible.</summary>
public static class JobShape
{
    /// <summary>When each workflow ends if it starts after all its dependencies and its pause. Zero for
    /// workflows in a circle.</summary>
    /// <param name="lengthOf">The duration of a workflow.</param>
    public static Duration[] EndsOf(
        IReadOnlyList<WorkflowSpec> workflows, Func<WorkflowSpec, Duration> lengthOf)
    {
        var ends = new Duration?[workflows.Count];
        // Each round settles the workflows whose dependencies are settled, so the longest chain limits the
        // rounds.
        for (var settled = -1; settled != 0;)
        {
            settled = 0;
            for (var i = 0; i < workflows.Count; i++)
            {
                if (ends[i] is not null || StartOf(workflows[i], ends) is not { } start) continue;
                ends[i] = start + (workflows[i].Pause ?? Duration.Zero) + lengthOf(workflows[i]);
                settled++;
            }
        }

        return [.. ends.Select(end => end ?? Duration.Zero)];
    }

    /// <summary>When the workflow's last dependency ends; null while one is not settled.</summary>
    private static Duration? StartOf(WorkflowSpec workflow, Duration?[] ends)
    {
        var start = Duration.Zero;
        for (var i = 0; i < workflow.DependsOn.Count; i++)
        {
            if (ends[workflow.DependsOn[i]] is not { } end) return null;
            start = Duration.Longer(start, end);
        }

        return start;
    }
}
