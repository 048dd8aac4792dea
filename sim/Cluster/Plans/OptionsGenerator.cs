using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Draws the settings of a world.</summary>
internal static class OptionsGenerator
{
    public static PlanOptions Generate(ulong seed, IReadOnlyDictionary<FaultFamily, int> families) => new(
        [.. families.Keys],
        NetworkOf(seed, families),
        DiskOf(seed, families),
        HostOf(seed, families),
        WorkloadOf(seed, families),
        GateOf(seed),
        ManagerOf(seed),
        WorkerOf(seed),
        ClientConfig.Default);

    public static PlanOptions WithShortStopWithoutGate(PlanOptions options) => options with
    {
        Gate = options.Gate with
        {
            Capacity = options.Gate.Capacity with { JobStopWithoutGate = Duration.FromSeconds(15) },
        },
    };

    /// <summary>Gives workers the memory of a container, in a third of the seeds with runaways.</summary>
    public static PlanOptions WithSmallWorkers(ulong seed, PlanOptions options)
    {
        var rng = Rng.Stream(seed, "small workers");
        if (!options.Families.Contains(FaultFamily.Runaway) || !rng.Chance(1, 3)) return options;
        return options with { Worker = options.Worker with { MemoryBytes = rng.Pick([1L, 2, 4]) << 30 } };
    }

    /// <summary>Lowers some limits so far that a few jobs reach them.</summary>
    public static PlanOptions WithTightLimits(ulong seed, PlanOptions options)
    {
        var rng = Rng.Stream(seed, "tight limits");
        int Tight(long usual, int min, int max) => (int)(rng.Chance(1, 2) ? rng.Between(min, max) : usual);
        return options with
        {
            Gate = options.Gate with
            {
                WaitersMax = Tight(options.Gate.WaitersMax, 6, 12),
                SubmissionsMax = Tight(options.Gate.SubmissionsMax, 2, 6),
                ResumedAtOnce = 1,
                ResumeInterval = Duration.FromMilliseconds(500),
                LiveJobsMax = Tight(options.Gate.LiveJobsMax, 2, 6),
                LiveBytesMax = Tight(options.Gate.LiveBytesMax, 4000, 20_000),
            },
            Manager = options.Manager with
            {
                LiveSlotsMax = Tight(options.Manager.LiveSlotsMax, 2, 6),
                LedgerBytesMax = Tight(options.Manager.LedgerBytesMax, 4000, 20_000),
            },
            Worker = options.Worker with { FinishedMax = Tight(options.Worker.FinishedMax, 4, 8) },
            Client = options.Client with { PendingMax = Tight(options.Client.PendingMax, 4, 12) },
        };
    }

    /// <summary>Shrinks the sizes at which nodes split, wait and forget, so that small worlds get
    /// there.</summary>
    public static PlanOptions WithSmallSizes(ulong seed, PlanOptions options)
    {
        var rng = Rng.Stream(seed, "small sizes");
        int Small(long usual, int min, int max) => (int)(rng.Chance(1, 2) ? rng.Between(min, max) : usual);
        var usual = ReplicaLimits.Default;
        var limits = new ReplicaLimits(
            Small(usual.BatchEntriesMax, 1, 4),
            Small(usual.BatchBytesMax, 400, 4000),
            Small(usual.WindowMax, 1, 2),
            Small(usual.InFlightMax, 3, 16),
            Small(usual.InFlightBytesMax, 1000, 8000),
            Small(usual.KeptEntries, 1, 16),
            Small(usual.KeptBytes, 500, 8000),
            Small(usual.HintEvery, 1, 8),
            Small(usual.RecordBytesMax, 300, 3000));
        return options with
        {
            Gate = options.Gate with { ReplicaLimits = limits },
            Manager = options.Manager with
            {
                ReplicaLimits = limits,
                ForecastMax = Small(options.Manager.ForecastMax, 1, 4),
            },
        };
    }

    /// <summary>Other settings for one node. Keys never live shorter than the plan promises.</summary>
    public static ChangedSettings Changed(GateConfig gate, Rng rng) => new(
        KeysOf(rng.Next()) with
        {
            CommittedTtl = gate.Idempotency.CommittedTtl * rng.Between(1, 4),
            RejectedTtl = gate.Idempotency.RejectedTtl * rng.Between(1, 4),
        },
        gate.Capacity with { MaxLatencyPenaltyMs = rng.Pick([20, 100, 1000]) },
        LearningOf(rng.Next()));

    private static NetworkOptions NetworkOf(ulong seed, IReadOnlyDictionary<FaultFamily, int> families)
    {
        var rng = Rng.Stream(seed, "network options");
        var options = new NetworkOptions(
            LocalLatency: rng.Between(Duration.FromMicroseconds(50), Duration.FromMicroseconds(500)),
            WanLatencyMin: Duration.FromMilliseconds(2),
            WanLatencyMax: rng.Between(Duration.FromMilliseconds(5), Duration.FromMilliseconds(80)),
            TailDoublings: 3 * families.GetValueOrDefault(FaultFamily.Latency),
            LossPerMillion: 2000 * families.GetValueOrDefault(FaultFamily.Loss),
            DuplicatePerMillion: 10_000 * families.GetValueOrDefault(FaultFamily.Duplication),
            ReorderPerMillion: 50_000 * families.GetValueOrDefault(FaultFamily.Reordering),
            ReorderBy: rng.Between(Duration.FromMilliseconds(10), Duration.FromSeconds(3)),
            StragglerPerMillion: families.ContainsKey(FaultFamily.Reordering) ? 500_000 : 0,
            CorruptPerMillion: 1000 * families.GetValueOrDefault(FaultFamily.Corruption),
            StallLimit: rng.Between(Duration.FromSeconds(2), Duration.FromSeconds(15)),
            ConnectTimeout: rng.Between(Duration.FromSeconds(1), Duration.FromSeconds(8)),
            QueueMax: 4096);
        // Datacenters on different continents; some are too far apart for spillover.
        var regions = Rng.Stream(seed, "regions");
        if (!regions.Chance(1, 4)) return options;
        var farthest = regions.Between(Duration.FromMilliseconds(80), Duration.FromMilliseconds(120));
        return options with { WanLatencyMax = farthest };
    }

    private static DiskOptions DiskOf(ulong seed, IReadOnlyDictionary<FaultFamily, int> families)
    {
        var rng = Rng.Stream(seed, "disk options");
        return new DiskOptions(
            SyncMin: rng.Between(Duration.FromMicroseconds(100), Duration.FromMilliseconds(2)),
            TailDoublings: families.ContainsKey(FaultFamily.DiskStall) ? 8 : 2,
            SegmentBytes: rng.Pick([16L * 1024, 64 * 1024, 256 * 1024]),
            BatchRecordsMax: rng.Pick([1, 8, 4096]),
            SealAfter: rng.Pick([Duration.Zero, Duration.FromMilliseconds(20)]));
    }

    private static HostOptions HostOf(ulong seed, IReadOnlyDictionary<FaultFamily, int> families)
    {
        var rng = Rng.Stream(seed, "host options");
        return new HostOptions(
            BatchMax: rng.Pick([1, 8, 512]),
            BatchCost: rng.Pick([Duration.Zero, Duration.FromMicroseconds(20), Duration.FromMilliseconds(1)]),
            BootTime: rng.Between(Duration.FromMilliseconds(1), Duration.FromMilliseconds(500)),
            MailboxMax: 4096,
            InvariantsEvery: 16)
        {
            LookInterval = Duration.FromSeconds(1),
            PressedPerThousand = families.ContainsKey(FaultFamily.Runaway) ? 100 : 0,
        };
    }

    private static WorkloadOptions WorkloadOf(ulong seed, IReadOnlyDictionary<FaultFamily, int> families)
    {
        var rng = Rng.Stream(seed, "workload options");
        var intensity = families.GetValueOrDefault(FaultFamily.Workload);
        // To use up retry budgets.
        var isMostlyFailing = intensity > 0 && Rng.Stream(seed, "mostly failing workloads").Chance(1, 4);
        return new WorkloadOptions(
            ReportInterval: rng.Pick([Duration.FromMilliseconds(200), Duration.FromSeconds(1)]),
            FailPerThousand: isMostlyFailing ? 500 : 60 * intensity,
            HangPerThousand: 30 * intensity,
            NoStartPerThousand: 30 * intensity,
            StubbornPerThousand: 150 * intensity)
        {
            // So low that a window may have too few latencies to judge.
            RequestsPerSecondMax = Rng.Stream(seed, "request rates").Pick([5000, 5000, 5000, 20]),
            RunawayPerThousand = 120 * families.GetValueOrDefault(FaultFamily.Runaway),
            LostSamplePerThousand = families.ContainsKey(FaultFamily.Runaway)
                ? Rng.Stream(seed, "lost samples").Pick([0, 100, 500])
                : 0,
            LateSamplePerThousand = families.ContainsKey(FaultFamily.Runaway)
                ? Rng.Stream(seed, "late samples").Pick([0, 100, 300])
                : 0,
            ProcessReadingPerThousand = 500,
            PausePerThousand = 500,
            LooseThrottlePerThousand = families.ContainsKey(FaultFamily.Runaway) ? 400 : 0,
            MissedKillPerThousand = families.ContainsKey(FaultFamily.Runaway)
                ? Rng.Stream(seed, "missed by kills").Pick([0, 300, 700])
                : 0,
        };
    }

    private static GateConfig GateOf(ulong seed)
    {
        var rng = Rng.Stream(seed, "gate options");
        var snapshotEvery = rng.Pick([10, 100, 10_000]);
        var allowance = rng.Pick([Duration.FromSeconds(60), Duration.FromMinutes(5)]);
        return GateConfig.Default with
        {
            SnapshotEveryRecords = snapshotEvery,
            DefaultDeadlineAllowance = allowance,
            Capacity = SpilloverOf(seed) with
            {
                // Runs are shorter than a day.
                JobMaxWait = allowance,
                StalenessThreshold = rng.Pick([Duration.FromSeconds(5), Duration.FromSeconds(30)]),
            },
            Routing = LearningOf(seed),
            Slo = SloOf(seed),
            Idempotency = KeysOf(seed),
            RetryBudget = new OperatorSettings(Rng.Stream(seed, "retry settings")).RetryBudget(),
            BestEffort = new OperatorSettings(Rng.Stream(seed, "best effort settings")).BestEffort(
                Rng.Stream(seed, "late results").Chance(1, 3)
                    ? LateResultPolicy.UpdateResult
                    : LateResultPolicy.LogOnly),
        };
    }

    private static CapacityConfig SpilloverOf(ulong seed)
    {
        var rng = Rng.Stream(seed, "spillover options");
        return CapacityConfig.Default with
        {
            IsSpilloverEnabled = rng.Chance(9, 10),
            MaxWait = rng.Pick([Duration.Zero, Duration.FromSeconds(2), Duration.FromSeconds(60)]),
            MaxLatencyPenaltyMs = rng.Pick([20, 100, 1000]),
            MinImprovementRatio = rng.Pick([0.0, 0.5, 0.5]),
        };
    }

    private static AdaptiveRoutingConfig LearningOf(ulong seed)
    {
        var rng = Rng.Stream(seed, "learning options");
        return AdaptiveRoutingConfig.Default with
        {
            IsEnabled = rng.Chance(9, 10),
            MinSamples = rng.Pick([1, 3, 10]),
            MaxStaleness = rng.Pick([Duration.FromSeconds(10), Duration.FromSeconds(300)]),
        };
    }

    private static IdempotencyConfig KeysOf(ulong seed)
    {
        var rng = Rng.Stream(seed, "key options");
        var config = new IdempotencyConfig(
            PendingTtl: rng.Pick([Duration.FromSeconds(5), Duration.FromSeconds(60)]),
            CommittedTtl: rng.Pick([
                Duration.FromSeconds(2), Duration.FromSeconds(15), Duration.FromSeconds(300)]),
            RejectedTtl: rng.Pick([Duration.FromSeconds(2), Duration.FromSeconds(60)]),
            MaxEntries: rng.Pick([64, 100_000, 100_000]),
            CleanupInterval: rng.Pick([Duration.FromSeconds(1), Duration.FromSeconds(10)]),
            WaitForPending: rng.Chance(3, 4),
            PendingWaitTimeout: rng.Pick([Duration.FromSeconds(3), Duration.FromSeconds(30)]));
        // So low that pending keys alone can fill a gate's cache.
        return Rng.Stream(seed, "few keys").Chance(1, 8) ? config with { MaxEntries = 2 } : config;
    }

    private static ManagerConfig ManagerOf(ulong seed)
    {
        var rng = Rng.Stream(seed, "manager options");
        return ManagerConfig.Default with
        {
            LeaseTerm = rng.Pick([Duration.FromSeconds(4), Duration.FromSeconds(10)]),
            // Answers to the manager's questions renew it.
            ReservationTerm = rng.Pick([SlotContact.SilentAfter, Duration.FromSeconds(60)]),
            SnapshotEveryRecords = rng.Pick([10, 100, 10_000]),
            Idempotency = KeysOf(seed),
            Slo = SloOf(seed),
            HeartbeatInterval = rng.Pick([Duration.FromSeconds(1), Duration.FromSeconds(2)]),
        };
    }

    private static WorkerConfig WorkerOf(ulong seed)
    {
        var rng = Rng.Stream(seed, "worker options");
        var grace = rng.Pick([Duration.FromMilliseconds(50), Duration.FromMilliseconds(500)]);
        // Workloads run only for seconds, so guards must decide fast.
        var guards = Rng.Stream(seed, "guard options");
        return WorkerConfig.Default(1) with
        {
            MemoryBytes = ResourceTable.MachineBytes,
            StopGrace = grace,
            Resources = ResourceConfig.Default with
            {
                SampleInterval = guards.Pick(
                    [Duration.FromMilliseconds(200), Duration.FromMilliseconds(500)]),
                GracePeriod = guards.Pick([Duration.FromSeconds(1), Duration.FromSeconds(2)]),
            },
        };
    }

    /// <summary>Short windows for short runs, with latency targets that are always, never or sometimes
    /// met.</summary>
    private static SloConfig SloOf(ulong seed)
    {
        var rng = Rng.Stream(seed, "slo options");
        var window = rng.Between(Duration.FromSeconds(1), Duration.FromSeconds(5));
        var standard = SloConfig.Default;
        return standard with
        {
            IsEnabled = rng.Chance(9, 10),
            WindowDuration = window,
            EvaluationWindow = window * standard.MaxWindows,
            Target = rng.Pick([LatencySlo.None, new LatencySlo(1, 1, 2), new(10, 20, 40), new(50, 200, 500)]),
            MinSampleCount = rng.Pick([1, 100]),
            SummaryTtl = rng.Pick([Duration.FromSeconds(10), standard.SummaryTtl, standard.SummaryTtl]),
            FindingsMax = rng.Pick([1, 2, standard.FindingsMax, standard.FindingsMax]),
        };
    }
}
