using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Coverage;

namespace Hyperscale.Det.Sim.Plans;

/// <summary>The kind of worlds for a set of seeds.</summary>
/// <param name="CrowdMax">How many extra jobs may arrive at about the same time.</param>
/// <param name="FaultsEnd">Length of the time with faults.</param>
/// <param name="AlwaysOff">Families that are always off.</param>
/// <param name="IntensityMax">The highest intensity of an active family.</param>
public sealed record Profile(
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
    /// <summary>Limit for the targets in a world.</summary>
    public int TargetsMax { get; init; } = 3;

    /// <summary>Whether jobs bring files.</summary>
    public bool HasFiles { get; init; }

    /// <summary>The commit that every node starts with, before a rolling upgrade; null for no
    /// upgrade.</summary>
    public string? Build { get; init; }

    /// <summary>How many steps pass between two checks of a node's invariants.</summary>
    public int InvariantsEvery { get; init; } = 16;

    /// <summary>Whether nodes may take snapshots far more often than real ones do.</summary>
    public bool HasShortLogs { get; init; } = true;

    /// <summary>Whether targets have limits, distances and problems.</summary>
    public bool HasMoodyTargets { get; init; } = true;

    public static readonly Profile Smoke = new(
        "smoke",
        "small clusters, half a minute of faults",
        GatesMin: 1,
        GatesMax: 3,
        DatacentersMin: 1,
        DatacentersMax: 2,
        ManagersMax: 2,
        WorkersMin: 1,
        WorkersMax: 3,
        ClientsMax: 2,
        JobsMin: 2,
        JobsMax: 6,
        CrowdMax: 0,
        Duration.FromSeconds(30),
        [],
        IntensityMax: 2);

    public static readonly Profile Swarm = new(
        "swarm",
        "larger clusters, two minutes of faults of every intensity",
        GatesMin: 1,
        GatesMax: 5,
        DatacentersMin: 1,
        DatacentersMax: 3,
        ManagersMax: 3,
        WorkersMin: 1,
        WorkersMax: 5,
        ClientsMax: 4,
        JobsMin: 4,
        JobsMax: 24,
        CrowdMax: 16,
        Duration.FromSeconds(120),
        [],
        IntensityMax: 4);

    public static readonly Profile Liveness = new(
        "liveness",
        "short, heavy faults over many jobs, then everything has to end",
        GatesMin: 2,
        GatesMax: 3,
        DatacentersMin: 2,
        DatacentersMax: 3,
        ManagersMax: 2,
        WorkersMin: 1,
        WorkersMax: 3,
        ClientsMax: 3,
        JobsMin: 8,
        JobsMax: 20,
        CrowdMax: 0,
        Duration.FromSeconds(20),
        [FaultFamily.Workload, FaultFamily.Runaway],
        IntensityMax: 5);

    public static readonly Profile Performance = new(
        "performance",
        "3 gates and 3 datacenters of 5 managers and 5 workers under load, without faults",
        GatesMin: 3,
        GatesMax: 3,
        DatacentersMin: 3,
        DatacentersMax: 3,
        ManagersMax: 5,
        WorkersMin: 5,
        WorkersMax: 5,
        ClientsMax: 4,
        JobsMin: 300,
        JobsMax: 300,
        CrowdMax: 0,
        Duration.FromSeconds(120),
        Enum.GetValues<FaultFamily>(),
        IntensityMax: 1)
    {
        TargetsMax = 1,
        InvariantsEvery = 1024,
        HasShortLogs = false,
        HasMoodyTargets = false,
    };

    public static readonly Profile Users = new(
        "users",
        "healthy clusters whose users wait for cores; only targets misbehave",
        GatesMin: 1,
        GatesMax: 3,
        DatacentersMin: 1,
        DatacentersMax: 3,
        ManagersMax: 3,
        WorkersMin: 1,
        WorkersMax: 3,
        ClientsMax: 3,
        JobsMin: 4,
        JobsMax: 20,
        CrowdMax: 12,
        Duration.FromSeconds(90),
        [.. Enum.GetValues<FaultFamily>().Where(family => family != FaultFamily.SlowTarget)],
        IntensityMax: 2);

    public static readonly Profile Files = Smoke with
    {
        Name = "files",
        About = "small clusters whose jobs bring files",
        HasFiles = true,
    };

    public static readonly Profile Upgrade = Smoke with
    {
        Name = "upgrade",
        About = "small clusters of an earlier release that are upgraded node by node",
        Build = "dda7331e",
    };

    public static readonly Profile Rollback = Smoke with
    {
        Name = "rollback",
        About = "upgrades from a release with the same data format; some nodes go back to it",
        Build = "9d2adbf8",
    };

    public static IReadOnlyList<Profile> All =>
        [Smoke, Swarm, Liveness, Performance, Users, Files, Upgrade, Rollback];

    /// <summary>Null if there is no such profile.</summary>
    public static Profile? Named(string name) => All.FirstOrDefault(profile => profile.Name == name);
}
