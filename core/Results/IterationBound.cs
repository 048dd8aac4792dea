using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>The most that a workflow of a slot can use, if a gate confirms the slot once more and then
/// falls silent. A part that moves goes on above it.</summary>
/// <param name="Runs">Numbers of iterations; 0 if none of its values depends on them.</param>
[Encoded]
public sealed partial record IterationBound(
    [Field(1, Max = JobLimits.WorkflowsMax - 1)] int Workflow,
    [Field(2, Presence.Optional, Max = JobLimits.CountMax)] long Runs,
    [Field(3, Presence.Optional, Max = JobLimits.CountMax)] long Iterations)
{
    /// <summary>The highest bound of each workflow, in the job's order.</summary>
    public static IReadOnlyList<IterationBound> Highest(IEnumerable<IterationBound> bounds) =>
    [
        .. bounds.GroupBy(bound => bound.Workflow).OrderBy(same => same.Key).Select(same =>
            new IterationBound(same.Key, same.Max(one => one.Runs), same.Max(one => one.Iterations))),
    ];
}
