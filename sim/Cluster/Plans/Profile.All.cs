using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Versions;

namespace Hyperscale.Det.Sim.Cluster.Plans;

// The profiles themselves.
public sealed partial record Profile
{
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
        IntensityMax: 5)
    {
        Subject = [Probe.JobCompleted, FaultFamily.StaysDown],
        AlwaysOn = [FaultFamily.StaysDown],
    };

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
        Subject = [Probe.JobCompleted],
        ManagersMin = 5,
        TargetsMax = 1,
        InvariantsEvery = 1024,
        HasShortLogs = false,
        HasMoodyTargets = false,
    };

    private static readonly Profile FewUsers = new(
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

    public static readonly Profile Users = FewUsers with
    {
        Subject = [Probe.WorkflowQueuedForCores, Probe.SpilledOver],
        Variants =
        [
            .. Enumerable.Repeat(FewUsers, 6), FewUsers with { HasOnceSteps = true }, MixedCrowd.In(FewUsers),
        ],
    };

    public static readonly Profile Files = Smoke with
    {
        Name = "files",
        About = "small clusters whose jobs bring files",
        Subject = [Probe.WorkloadGotFiles],
        AlwaysOn = [FaultFamily.ReadError],
        HasFiles = true,
    };

    public static readonly Profile Once = Smoke with
    {
        Name = "once",
        About = "small clusters whose jobs have steps before and after their load",
        Subject = [Probe.AfterStepsRan],
        // With wrong clocks, nobody can tell whether a silent datacenter still makes load.
        AlwaysOff = [FaultFamily.Clock],
        Families = [.. Smoke.Families, FaultFamily.StaysDown],
        DatacentersMin = 2,
        HasOnceSteps = true,
    };

    public static readonly Profile Jobs = Once with
    {
        Name = "jobs",
        About = "generated job files and settings; the real load machine makes the load",
        Subject = [Probe.LoadMachineRan],
        DatacentersMin = 1,
        DatacentersMax = 3,
        WorkersMin = 2,
        WorkersMax = 4,
        JobsMin = 5,
        JobsMax = 10,
        LedgerGroups = [1, 4],
        // Most jobs then run at once, and meet the faults that are aimed at them.
        Beat = Duration.FromSeconds(45),
        Families = [.. Smoke.Families, FaultFamily.Drain, FaultFamily.StopLoad],
        HasOnceSteps = false,
        HasWrittenJobs = true,
        HasArchive = true,
    };

    public static readonly Profile Upgrade = Smoke with
    {
        Name = "upgrade",
        About = "small clusters of the previous release that are upgraded node by node",
        Subject = [Probe.NodeUpgraded, Probe.WorkloadStartedInMixedCluster],
        Build = Release.Previous,
        // A client of 0.11.1 repeats a refused submission without a key, so a late copy of the first try
        // makes a second job. TCP delivers no such copy.
        AlwaysOff = [FaultFamily.Duplication],
        HasArchive = true,
    };

    public static readonly Profile Harsh = Swarm with
    {
        Name = "harsh",
        About = "small to large clusters with every fault that they must survive",
        Subject = [Probe.JobCompleted, Probe.ViewChanged, Probe.LostDiskMadeGood],
        Families = [.. Enum.GetValues<FaultFamily>().Where(family => family != FaultFamily.QuorumLoss)],
        // With so many families, each strikes seldom. Otherwise no job would run before the faults end.
        Variants =
        [
            Files with { ManagersMax = 3 },
            Smoke with
            {
                GatesMin = 3,
                ManagersMax = 3,
                FaultsEnd = Duration.FromSeconds(60),
                Beat = Duration.FromSeconds(60),
            },
            Smoke with
            {
                DatacentersMin = 2,
                FaultsEnd = Duration.FromSeconds(90),
                Beat = Duration.FromSeconds(120),
                StreamEvery = Duration.FromSeconds(3),
                TargetsMax = 1,
            },
            Swarm with { ManagersMax = 5, Beat = Duration.FromSeconds(60) },
        ],
    };

    public static readonly Profile Archive = Harsh with
    {
        Name = "archive",
        About = "ended jobs move to files and expire, under every fault that a cluster must survive",
        Subject = [Probe.EndedJobsArchived],
        HasArchive = true,
    };

    public static readonly Profile Ledgers = Smoke with
    {
        Name = "ledgers",
        About = "ledgers of three to five replicas that lose leaders and disks all the time",
        Subject = [Probe.ViewChanged, Probe.LostDiskMadeGood],
        GatesMin = 3,
        GatesMax = 5,
        DatacentersMax = 1,
        ManagersMin = 3,
        ManagersMax = 5,
        WorkersMax = 2,
        JobsMin = 6,
        JobsMax = 12,
        LedgerGroups = [1, 1, 2],
        Beat = Duration.FromSeconds(8),
        Families =
        [
            FaultFamily.Loss, FaultFamily.Duplication, FaultFamily.Reordering, FaultFamily.Partition,
            FaultFamily.Crash, FaultFamily.DiskStall, FaultFamily.DiskLoss, FaultFamily.DiskFull,
            FaultFamily.Stop, FaultFamily.Replay, FaultFamily.StepCrash, FaultFamily.CrashLoop,
            FaultFamily.DiskDamage, FaultFamily.OlderDisk, FaultFamily.Elections, FaultFamily.Hedge,
            FaultFamily.ExpiryRace, FaultFamily.SkewedKeys,
        ],
    };

    public static readonly Profile OneFault = Ledgers with
    {
        Name = "one-fault",
        About = "healthy clusters that meet one fault, and must be well again within seconds",
        Subject = [Probe.JobCompleted, Probe.ViewChanged],
        FaultsEnd = Duration.FromSeconds(60),
        Families = [],
        HasSingleFault = true,
    };

    public static readonly Profile Guards = Smoke with
    {
        Name = "guards",
        About = "healthy clusters whose workloads fail and run away",
        Subject = [Probe.GuardThrottled, Probe.GuardKilled],
        GatesMax = 1,
        ManagersMax = 1,
        JobsMin = 10,
        JobsMax = 16,
        LedgerGroups = [1],
        IntensityMax = 6,
        Families = [FaultFamily.Workload],
        AlwaysOn = [FaultFamily.Runaway],
        HasTools = true,
    };

    public static readonly Profile Beyond = Smoke with
    {
        Name = "beyond",
        About = "a ledger loses more disks than it survives; it must stop and never forget silently",
        Subject = [Probe.LedgerStoppedForGood],
        GatesMax = 5,
        ManagersMax = 3,
        AlwaysOn = [FaultFamily.QuorumLoss],
    };

    public static readonly Profile Metastable = Smoke with
    {
        Name = "metastable",
        About = "a steady stream of jobs meets a surge; then jobs must be as fast as before",
        Subject = [Probe.JobCompleted, FaultFamily.Surge],
        DatacentersMin = 2,
        WorkersMin = 2,
        JobsMin = 0,
        JobsMax = 0,
        FaultsEnd = Duration.FromSeconds(120),
        Families = [FaultFamily.RetryStorm, FaultFamily.Hedge],
        AlwaysOn = [FaultFamily.Surge],
        TargetsMax = 1,
        HasMoodyTargets = false,
        StreamEvery = Duration.FromSeconds(2),
        DemandsGoodput = true,
    };

    public static readonly Profile Large = Smoke with
    {
        Name = "large",
        About = "10 datacenters of 100 workers, half a minute of faults",
        GatesMin = 3,
        GatesMax = 5,
        DatacentersMin = 10,
        DatacentersMax = 10,
        ManagersMax = 3,
        WorkersMin = 100,
        WorkersMax = 100,
        ClientsMax = 4,
        JobsMin = 20,
        JobsMax = 40,
        CrowdMax = 16,
        InvariantsEvery = 256,
        HasArchive = true,
        HasShortLogs = false,
    };

    public static IReadOnlyList<Profile> All =>
    [
        Smoke, Swarm, Liveness, Performance, Users, Files, Upgrade, Harsh, Beyond, Metastable,
        Large, Archive, Ledgers, OneFault, Guards, Once, Jobs, TotalPlans.Profile, LastingPlans.Profile,
        HalfBrokenPlans.Profile, OperatorPlans.Profile, EmergencyPlans.Profile, ReplacementPlans.Profile,
        HostPlans.Profile,
    ];
}
