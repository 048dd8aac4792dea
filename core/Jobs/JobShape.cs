using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs;

/// <summary>A job's duration and cores in one datacenter, if every workflow starts as early as
/// possible.</summary>
/// <param name="Duration">The longest chain of dependent workflows, without timeouts and retries.</param>
/// <param name="CoresAtOnce">The most cores in use at the same time.</param>
public readonly record struct JobShape(Duration Duration, int CoresAtOnce)
{
    /// <param name="workflows">They must not depend on each other in a circle.</param>
    public static JobShape Of(IReadOnlyList<WorkflowSpec> workflows)
    {
        var ends = EndsOf(workflows, workflow => workflow.Duration);
        var changes = new List<(Duration At, int Cores)>(2 * workflows.Count);
        for (var i = 0; i < workflows.Count; i++)
        {
            changes.Add((ends[i] - workflows[i].Duration, workflows[i].Cores));
            changes.Add((ends[i], -workflows[i].Cores));
        }

        // At the same moment, free the cores of ended workflows first.
        changes.Sort((a, b) => a.At != b.At ? a.At.CompareTo(b.At) : a.Cores.CompareTo(b.Cores));
        var (now, most) = (0, workflows.Max(workflow => workflow.Cores));
        foreach (var (_, cores) in changes)
        {
            now += cores;
            most = Math.Max(most, now);
        }

        return new JobShape(ends.Max(), most);
    }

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
