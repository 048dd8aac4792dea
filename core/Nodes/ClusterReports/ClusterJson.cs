using System.Text.Json.Serialization;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.ClusterReports;

/// <summary>What one gate knows of its cluster, and what the others say of themselves.</summary>
/// <param name="Gate">The gate that answered.</param>
/// <param name="Gates">The configured gates.</param>
/// <param name="Replicas">The ledger groups of each gate that answered.</param>
/// <param name="Missing">Gates that did not answer in time.</param>
public sealed record ClusterJson(
    string ClusterId,
    string Gate,
    IReadOnlyList<string> Gates,
    IReadOnlyList<DatacenterJson> Datacenters,
    IReadOnlyList<GateJson> Replicas,
    IReadOnlyList<string> Missing)
{
    /// <summary>Where jobs may send load; null for everywhere.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? AllowedTargets { get; init; }

    /// <summary>The nodes that get no new work.</summary>
    public IReadOnlyList<DrainingJson> Draining { get => field ?? []; init; }

    /// <summary>Gates, managers and workers, problems first.</summary>
    public IReadOnlyList<NodeJson> Nodes { get => field ?? []; init; }

    /// <summary>What is wrong, in words, the worst first.</summary>
    public IReadOnlyList<string> Problems { get => field ?? []; init; }

    /// <summary>Those of the problems that only say what the gate does not know yet.</summary>
    public IReadOnlyList<string> Unknown { get => field ?? []; init; }
}

/// <summary>A node that gets no new work.</summary>
/// <param name="Rest">What it still has to do or to wait for; empty if it may stop.</param>
public sealed record DrainingJson(string Node, string Rest)
{
    /// <inheritdoc cref="Protocol.DrainingNode.IsIrreplaceable"/>
    public bool IsIrreplaceable { get; init; }
}

/// <summary>A configured datacenter.</summary>
/// <param name="Managers">Configured managers in order of succession.</param>
/// <param name="Heard">What its primary manager said last; null when nothing was heard.</param>
/// <param name="Latencies">How its jobs keep to their latency targets, as the gate routes by it; null where
/// that is nothing.</param>
public sealed record DatacenterJson(
    string Name, IReadOnlyList<string> Managers, CapacityJson? Heard, LatenciesJson? Latencies)
{
    /// <summary>Null until its primary manager is heard, and while it is silent.</summary>
    public HealthJson? Health { get; init; }

    /// <summary><c>gone</c>, <c>noLeader</c>, <c>noWorkers</c>, or else the state of its health.</summary>
    public string? State { get; init; }

    /// <summary>Whether an operator should look at it.</summary>
    public bool IsProblem { get; init; }

    /// <summary>Time since any of its managers was heard; null if none ever was.</summary>
    public Duration? LastContact { get; init; }

    /// <summary>The share of its workers' cores that is in use, 0 to 1; null if unknown.</summary>
    public decimal? CpuPressure { get; init; }

    /// <summary>The same for their memory.</summary>
    public decimal? MemoryPressure { get; init; }
}

/// <summary>How the jobs of a datacenter keep to their latency targets (AD-42).</summary>
/// <param name="Health">Degraded while targets answer it slower than other datacenters;
/// <paramref name="Rule"/> says so.</param>
/// <param name="Samples">Requests of the last minutes that it rests on.</param>
/// <param name="Score">1 is as meant; lower is better.</param>
/// <param name="Level">Null while there are no latencies.</param>
/// <param name="RoutingFactor">Always 1: latencies are no part of the routing score.</param>
/// <param name="AgeSeconds">Since it was true.</param>
/// <param name="SlowTargets">Scheme, host and port of what answers it slower.</param>
public sealed record LatenciesJson(
    string Health,
    string Rule,
    float P50Ms,
    float P95Ms,
    float P99Ms,
    long Samples,
    float Score,
    string? Level,
    double RoutingFactor,
    double AgeSeconds,
    IReadOnlyList<string> SlowTargets)
{
    /// <summary>The same targets in words, with their works and their next trials.</summary>
    public IReadOnlyList<string>? Findings { get; init; }

    public static LatenciesJson Of(SloView slo, string datacenter) => new(
        (slo.Findings.Count > 0 ? DatacenterHealth.Degraded : DatacenterHealth.Healthy).ToString(),
        slo.Findings.Count > 0 ? "slower_than_others" : "none",
        slo.Summary.P50Ms,
        slo.Summary.P95Ms,
        slo.Summary.P99Ms,
        slo.Summary.Samples,
        slo.Summary.Score,
        slo.Level is { } level ? SloComplianceScore.NameOf(level) : null,
        1,
        slo.Summary.Age.Milliseconds / 1000.0,
        [.. slo.Findings.Select(finding => finding.Target).Distinct()])
    {
        Findings = [.. slo.Findings.Select(finding => finding.Describe($"in {datacenter}"))],
    };
}

/// <param name="Age">Since it was heard.</param>
public sealed record CapacityJson(
    Duration Age,
    int Workers,
    int CoresTotal,
    int CoresFree,
    int LargestWorkerCores,
    int QueuedWorkflows);
