using System.Text.Json.Serialization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Everything that defines a run. It comes from a seed or a file.</summary>
/// <param name="Format">Version of the file format.</param>
/// <param name="FaultsEnd">When the faults end and the world heals.</param>
/// <param name="SettleWithin">How long everything may take to end after that.</param>
public sealed record Plan(
    int Format,
    ulong Seed,
    string Profile,
    PlanTopology Topology,
    PlanOptions Options,
    Duration FaultsEnd,
    Duration SettleWithin,
    IReadOnlyList<PlannedFault> Faults,
    IReadOnlyList<PlannedOperation> Operations,
    IReadOnlyList<DeliveryOverride> Overrides)
{
    public const int FormatVersion = 1;

    /// <summary>The build that gates, managers and workers start with; null for this one.</summary>
    public string? Build { get; init; }

    /// <summary>The build that clients start with; null for this one.</summary>
    public string? ClientBuild { get; init; }

    /// <summary>The targets of the jobs.</summary>
    public IReadOnlyList<PlannedTarget> Targets { get; init; } = [PlannedTarget.Standard];

    /// <summary>How fast jobs must be after a surge; null for no such demand.</summary>
    public PlannedGoodput? Goodput { get; init; }

    /// <summary>How the cluster is made anew when its faults end; null if it is not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PlannedRebuild? Rebuild { get; init; }

    /// <summary>What happens to its hosts; null if only single faults do.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HostStory? Story { get; init; }

    /// <summary>Whether slow rules may skip this seed. CI has the low seeds, and the night has high ones. It
    /// follows from the seed, so that a replay needs no option.</summary>
    internal static bool IsThinned(ulong seed) => seed < 1_000_000;
}

/// <summary>An operator stops all nodes, runs <c>resize</c> or <c>restore</c>, and starts a cluster with so
/// many gates, and managers in each datacenter.</summary>
/// <param name="BackupAt">When the backups for a restore begin; null for a resize.</param>
public sealed record PlannedRebuild(int Gates, int Managers, Duration? BackupAt)
{
    /// <summary>The only gate that is backed up, after its stop. The others lose their data a little after
    /// <see cref="BackupAt"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Survivor { get; init; }
}

/// <summary>Each job that is submitted after <paramref name="From"/> completes within
/// <paramref name="Within"/>.</summary>
public sealed record PlannedGoodput(Duration From, Duration Within);

/// <summary>The nodes of a world. Their names follow from the numbers.</summary>
public sealed record PlanTopology(
    int Gates, int LedgerGroups, IReadOnlyList<PlanDatacenter> Datacenters, int Clients)
{
    /// <summary>Whether enough datacenters have the workers for the job.</summary>
    public bool Fits(JobSpec job)
    {
        var only = job.Datacenters.Only;
        var large = Datacenters.Count(dc => (only.Count == 0 || only.Contains(dc.Name)) && dc.Fits(job));
        return large >= job.Datacenters.Count;
    }
}

/// <param name="WorkerCores">One worker for each entry, with that many cores.</param>
public sealed record PlanDatacenter(string Name, int Managers, IReadOnlyList<int> WorkerCores)
{
    /// <summary>Whether it has enough workers that are large enough for each workflow.</summary>
    public bool Fits(JobSpec job) => job.Workflows.All(workflow =>
        WorkerCores.Count(cores => cores >= workflow.Cores) >= workflow.Part.Count);
}

/// <summary>Overrides what happens to one message.</summary>
/// <param name="Number">The message's number on its path, from 0.</param>
/// <param name="Delay">Added to its latency.</param>
public sealed record DeliveryOverride(
    string From, string To, long Number, bool Lose, bool Duplicate, Duration Delay);
