using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>How far a job's <c>before</c> or <c>after</c> steps have come. The report has their
/// numbers.</summary>
/// <param name="Reason">What they wait for, why they failed or why they did not run; else empty.</param>
/// <param name="Datacenter">Null while no datacenter has them.</param>
/// <param name="Worker">Null before their end, and if no worker got them.</param>
public sealed record BeforeAfterJson(
    BeforeAfterState State,
    string Reason,
    string? Datacenter,
    string? Worker,
    int Attempts)
{
    internal static BeforeAfterJson? Of(BeforeAfterStatus? steps) => steps is null
        ? null
        : new BeforeAfterJson(steps.State, steps.Reason, steps.Datacenter, steps.Worker, steps.Attempts);
}
