using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>When the processes of a workflow with a steady load really ran.</summary>
/// <param name="processes">Of all its parts and attempts, each with its weight.</param>
internal sealed class LoadInTime(
    WorkflowSpec workflow, List<(SimProcess Process, decimal Weight)> processes, Instant now)
{
    /// <summary>From the first start of a process to the last one.</summary>
    public Duration Spread => processes.Count == 0
        ? Duration.Zero
        : processes.Max(one => one.Process.StartedAt) - processes.Min(one => one.Process.StartedAt);

    /// <summary>The most load that the target got in any time as long as the duration, in milliseconds of a
    /// part with the weight 1.</summary>
    public decimal Best => processes
        .SelectMany(one => (Instant[])[one.Process.StartedAt, EndOf(one.Process) - workflow.Duration])
        .Select(from => processes.Sum(one => one.Weight * Within(one.Process, from))).DefaultIfEmpty().Max();

    public static bool IsSteady(WorkflowSpec workflow) => workflow
        is { Stages: [], Ramp: null, WarmUp: null, Iterations: null } and not { Vus: null, Rate: null };

    private Instant EndOf(SimProcess process) => Instant.Sooner(process.EndedAt, now);

    private long Within(SimProcess process, Instant from) => Math.Max(
        0,
        (Instant.Sooner(EndOf(process), from + workflow.Duration) - Instant.Later(process.StartedAt, from))
            .Milliseconds);
}
