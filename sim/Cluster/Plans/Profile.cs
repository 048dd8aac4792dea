using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>The kind of worlds for a set of seeds.</summary>
/// <param name="CrowdMax">How many extra jobs may arrive at about the same time.</param>
/// <param name="FaultsEnd">Length of the time with faults.</param>
/// <param name="AlwaysOff">Families that are always off.</param>
/// <param name="IntensityMax">The highest intensity of an active family.</param>
public sealed partial record Profile(
    string Name,
    string About,
    int GatesMin,
    int GatesMax,
    int DatacentersMin,
    int DatacentersMax,
    int ManagersMax,
    int WorkersMin,
    int WorkersMax,
    int ClientsMax,
    int JobsMin,
    int JobsMax,
    int CrowdMax,
    Duration FaultsEnd,
    IReadOnlyList<FaultFamily> AlwaysOff,
    int IntensityMax)
{
    /// <summary>The situations and faults that it exists for. Its seeds fail if one of them never happens.
    /// </summary>
    public IReadOnlyList<Enum> Subject { get; init; } = [Probe.JobCompleted, FaultFamily.Crash];

    /// <summary>The fewest managers of a datacenter.</summary>
    public int ManagersMin { get; init; } = 1;

    /// <summary>The gates' ledger has one of these numbers of groups.</summary>
    public IReadOnlyList<int> LedgerGroups { get; init; } = [1, 4, 64];

    /// <summary>Whether the world gets exactly one fault.</summary>
    public bool HasSingleFault { get; init; }

    /// <summary>Limit for the targets in a world.</summary>
    public int TargetsMax { get; init; } = 3;

    /// <summary>Limit for the cores of a worker.</summary>
    public int WorkerCoresMax { get; init; } = 4;

    /// <summary>Whether hundreds of short jobs arrive beside the others.</summary>
    public bool HasMixedCrowd { get; init; }

    /// <summary>Whether jobs bring files.</summary>
    public bool HasFiles { get; init; }

    /// <summary>Whether some jobs run a load tool.</summary>
    public bool HasTools { get; init; }

    /// <summary>Whether jobs have steps before and after their load.</summary>
    public bool HasOnceSteps { get; init; }

    /// <summary>Whether jobs come from job files, and settings from texts.</summary>
    public bool HasWrittenJobs { get; init; }

    /// <summary>Whether gates move ended jobs to files.</summary>
    public bool HasArchive { get; init; }

    /// <summary>The commit that every node starts with, before a rolling upgrade; null for no
    /// upgrade.</summary>
    public string? Build { get; init; }

    /// <summary>The commits that any seed starts with.</summary>
    public IEnumerable<string> Builds => Variants.Append(this).Select(one => one.Build).OfType<string>();

    /// <summary>How many steps pass between two checks of a node's invariants.</summary>
    public int InvariantsEvery { get; init; } = 128;

    /// <summary>A check reads the whole node, so even the night cannot afford one after each step.</summary>
    internal int GetInvariantsEvery(ulong seed) =>
        Plan.IsThinned(seed) ? InvariantsEvery : Math.Max(1, InvariantsEvery / 16);

    /// <summary>Whether nodes may take snapshots far more often than real ones do.</summary>
    public bool HasShortLogs { get; init; } = true;

    /// <summary>Whether targets have limits, distances and problems.</summary>
    public bool HasMoodyTargets { get; init; } = true;

    /// <summary>The families that a seed turns on or off.</summary>
    public IReadOnlyList<FaultFamily> Families { get; init; } =
        [.. Enum.GetValues<FaultFamily>().Where(family => family <= FaultFamily.Stop)];

    /// <summary>Families that every seed has.</summary>
    public IReadOnlyList<FaultFamily> AlwaysOn { get; init; } = [];

    /// <summary>Each seed takes its world from one of these; empty to take it from this profile.</summary>
    public IReadOnlyList<Profile> Variants { get; init; } = [];

    /// <summary>A family with intensity 1 strikes about once in this time.</summary>
    public Duration Beat { get; init; } = Duration.FromSeconds(12);

    /// <summary>Time between the jobs of a steady stream of equal jobs; null for no stream.</summary>
    public Duration? StreamEvery { get; init; }

    /// <summary>Whether the stream must be fast again before it ends.</summary>
    public bool DemandsGoodput { get; init; }

    /// <summary>The variant of a seed, with this profile's name and families.</summary>
    internal Profile VariantOf(ulong seed) => Variants.Count == 0
        ? this
        : Rng.Stream(seed, "variant").Pick(Variants) with
        {
            Name = Name,
            Families = Families,
            HasArchive = HasArchive,
            AlwaysOn = AlwaysOn,
            AlwaysOff = AlwaysOff,
        };

    /// <summary>Null if there is no such profile.</summary>
    public static Profile? Named(string name) => All.FirstOrDefault(profile => profile.Name == name);
}
