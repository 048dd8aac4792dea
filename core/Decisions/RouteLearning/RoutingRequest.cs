using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>What the router must know of a job.</summary>
/// <param name="Count">How many datacenters; at least 1.</param>
/// <param name="CoresRequired">Cores that the job needs at once in each datacenter.</param>
/// <param name="Only">If not empty, only these are used.</param>
[Fingerprinted]
public sealed partial record RoutingRequest(
    int Count, int CoresRequired, IReadOnlyList<string> Preferred, IReadOnlyList<string> Only)
{
    /// <summary>The same cores worker by worker, if the job is known.</summary>
    [field: NotInFingerprint("follows from the job")]
    public ICoreDemand Demand { get; init; } = new PooledCores(CoresRequired);

    public JobWorkload Workload { get; init; } = JobWorkload.Unknown;

    /// <summary>The names of the load tools that it runs.</summary>
    public IReadOnlyList<string> Tools { get; init; } = [];

    /// <summary>Where its baseline or its <c>before</c> steps have run.</summary>
    public IReadOnlyList<string> Earlier { get; init; } = [];

    /// <summary>Whether the job would wait in a datacenter that has no workers yet.</summary>
    public bool WaitsForWorkers { get; init; }

    public bool Prefers(DatacenterName datacenter) => Preferred.Contains(datacenter.Text);

    public bool Allows(DatacenterName datacenter) => Only.Count == 0 || Only.Contains(datacenter.Text);
}
