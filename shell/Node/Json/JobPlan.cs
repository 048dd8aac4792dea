using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>How long a job is meant to run.</summary>
/// <param name="Workflows">In the order of the job file; empty where nothing is known of the job.</param>
internal sealed record JobPlan(IReadOnlyList<WorkflowSpec> Workflows)
{
    /// <summary>Along the longest chain of workflows that wait for each other.</summary>
    public Duration Whole { get; } = LongestChain(Workflows, workflow => workflow.Duration);

    /// <summary>Whether iterations can end it sooner than <see cref="Whole"/>.</summary>
    public bool MayEndSooner => Workflows.Any(workflow => workflow.Iterations is not null);

    public static JobPlan Of(JobSpec spec) => new(spec.Workflows);

    /// <summary>As the job that a status carries.</summary>
    public static JobPlan Of(StatusJson status) =>
        status.Spec is { } json && ShownJob.Read(Encoding.UTF8.GetBytes(json.GetRawText())) is { } spec
            ? Of(spec)
            : new JobPlan([]);

    /// <summary>How long the whole job takes when each workflow takes that long.</summary>
    public Duration LongestChain(Func<WorkflowSpec, Duration> lengthOf) => LongestChain(Workflows, lengthOf);

    /// <summary>How long the workflows take that have not begun in a datacenter.</summary>
    public Duration LeftIn(SlotJson slot)
    {
        if (slot.State is not null) return Duration.Zero;
        var ahead = Workflows.Zip(slot.Workflows)
            .Where(pair => pair.Second.Phase is not (WorkflowPhase.Running or WorkflowPhase.Ended))
            .Select(pair => pair.First)
            .ToHashSet(ReferenceEqualityComparer.Instance);
        return LongestChain(workflow => ahead.Contains(workflow) ? workflow.Duration : Duration.Zero);
    }

    private static Duration LongestChain(
        IReadOnlyList<WorkflowSpec> workflows, Func<WorkflowSpec, Duration> lengthOf) =>
        JobShape.EndsOf(workflows, lengthOf).Aggregate(Duration.Zero, Duration.Longer);
}
