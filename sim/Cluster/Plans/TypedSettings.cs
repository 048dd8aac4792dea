using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Draws every setting of the manual as a text, and gives the nodes what core's readers make of
/// them. A setting that is not drawn has its real default.</summary>
internal static class TypedSettings
{
    // A line is given whole or not at all. Its columns of values belong together. A setting without a line
    // gets the ends of its declared range.
    private const string Table = """
        RETRY_BUDGET_DEFAULT 0 3, RETRY_BUDGET_MAX 3 50
        RETRY_BUDGET_PER_WORKFLOW_DEFAULT 1 5, RETRY_BUDGET_PER_WORKFLOW_MAX 1 5
        BEST_EFFORT_DEFAULT_MIN_DCS 2 64
        BEST_EFFORT_DEFAULT_DEADLINE_SECONDS 10 1m, BEST_EFFORT_DEADLINE_MAX_SECONDS 30s 1h
        BEST_EFFORT_LATE_RESULT_POLICY update_result log_only
        BEST_EFFORT_CHECK_INTERVAL_SECONDS 1 1m
        JOB_STOP_WITHOUT_GATE_SECONDS 15 20s
        SPILLOVER_ENABLED false true
        SPILLOVER_MAX_WAIT_SECONDS 0 2s
        SPILLOVER_MIN_IMPROVEMENT_RATIO 0 1
        SPILLOVER_MAX_LATENCY_PENALTY_MS 0 10000
        CAPACITY_HEARTBEAT_INTERVAL_SECONDS 500ms 2, CAPACITY_STALENESS_THRESHOLD_SECONDS 1 1h
        ADAPTIVE_ROUTING_ENABLED false true
        ADAPTIVE_ROUTING_EWMA_ALPHA 0.001 1
        ADAPTIVE_ROUTING_MIN_SAMPLES 1 1000000
        ADAPTIVE_ROUTING_MAX_STALENESS_SECONDS 1 1d
        ADAPTIVE_ROUTING_LATENCY_CAP_MS 1 3600000
        SLO_ENABLED false true
        SLO_P50_TARGET_MS 1 50, SLO_P95_TARGET_MS 1 200, SLO_P99_TARGET_MS 2 500
        SLO_MIN_SAMPLE_COUNT 1 1000000
        SLO_BUSY_P50_RATIO 1 9, SLO_DEGRADED_P95_RATIO 1 9, SLO_DEGRADED_P99_RATIO 1 9
        SLO_UNHEALTHY_P99_RATIO 9 1000000
        SLO_BUSY_WINDOW_SECONDS 0 2, SLO_DEGRADED_WINDOW_SECONDS 0 4, SLO_UNHEALTHY_WINDOW_SECONDS 0 6
        SLO_ENABLE_RESOURCE_PREDICTION false true
        SLO_CPU_LATENCY_CORRELATION 0 10, SLO_MEMORY_LATENCY_CORRELATION 10 0
        SLO_PREDICTION_BLEND_WEIGHT 0 1
        SLO_EVALUATION_WINDOW_SECONDS 5 20, SLO_WINDOW_DURATION_SECONDS 1 5, SLO_MAX_WINDOWS 60 4
        SLO_GOSSIP_SUMMARY_TTL_SECONDS 10 1h
        SLO_TDIGEST_DELTA 20 500, SLO_TDIGEST_MAX_UNMERGED 256 65536
        SLO_P50_WEIGHT 1 0, SLO_P95_WEIGHT 0 0.5, SLO_P99_WEIGHT 0 0.5
        SLO_EXCEEDING_BELOW 0 1, SLO_MEETING_BELOW 0 2, SLO_WARNING_BELOW 0 3, SLO_VIOLATING_BELOW 0 4
        RESOURCE_GUARD_ENABLED false true
        RESOURCE_GUARD_WARN_THRESHOLD 0.6 0.75
        RESOURCE_GUARD_THROTTLE_THRESHOLD 0.8 0.9, RESOURCE_GUARD_KILL_THRESHOLD 1 1.1
        RESOURCE_GUARD_GRACE_PERIOD_SECONDS 1 2s, RESOURCE_GUARD_SAMPLE_INTERVAL_SECONDS 200ms 0.5
        RESOURCE_GUARD_KALMAN_PROCESS_NOISE 20 1000000, RESOURCE_GUARD_KALMAN_MEASUREMENT_NOISE 10 0.001
        DRAIN_TIMEOUT_SECONDS 0 10s
        ENDED_JOBS_RETENTION 1h 30d, ENDED_JOBS_MAX_MB 256 65536
        FILES_STORE_MAX_MB 64 1048576
        IDEMPOTENCY_COMMITTED_TTL_SECONDS 1 15s
        IDEMPOTENCY_REJECTED_TTL_SECONDS 1 30d
        IDEMPOTENCY_PENDING_TTL_SECONDS 1 5s
        IDEMPOTENCY_PENDING_WAIT_TIMEOUT 1 3s
        IDEMPOTENCY_WAIT_FOR_PENDING false true
        IDEMPOTENCY_MAX_ENTRIES 1 64
        IDEMPOTENCY_CLEANUP_INTERVAL_SECONDS 1 1h
        """;

    private const string MaxWait = "JOB_MAX_WAIT_SECONDS";

    private static readonly SettingText[] Unlisted =
    [
        .. AllSettings.Describe().SelectMany(all => all)
            .Where(one => one.Name != MaxWait && !Table.Contains($"{one.Name} ", StringComparison.Ordinal)),
    ];

    /// <summary>A third of the settings.</summary>
    public static List<GivenSetting> Draw(ulong seed)
    {
        var rng = Rng.Stream(seed, "typed settings");
        // Runs are shorter than the default of a day.
        List<GivenSetting> given = [new(MaxWait, rng.Pick(["60", "2m"]))];
        foreach (var line in Table.Split('\n').Where(_ => rng.Chance(1, 3)))
        {
            var column = (int)rng.Between(1, 2);
            given.AddRange(line.Split(", ").Select(setting => setting.Split(' '))
                .Select(words => new GivenSetting(words[0], words[column])));
        }

        var others = Rng.Stream(seed, "other settings");
        return
        [
            .. given,
            .. Unlisted.Where(_ => others.Chance(1, 3))
                .Select(setting => new GivenSetting(setting.Name, others.Pick([.. setting.Values]))),
        ];
    }

    public static Plan AddTo(Plan plan)
    {
        var (given, faults, options) = (Draw(plan.Seed), new List<string>(), plan.Options);
        var capacity = CapacityConfig.Read(given, faults);
        var gate = options.Gate with
        {
            Idempotency = IdempotencyConfig.Read(given, faults),
            RetryBudget = RetryBudgetConfig.Read(given, faults),
            BestEffort = BestEffortConfig.Read(given, faults),
            Capacity = capacity,
            Routing = AdaptiveRoutingConfig.Read(given, faults),
            Archive = ArchiveConfig.Read(given, faults),
            Slo = SloConfig.Read(given, faults, capacity.HeartbeatInterval),
            Files = FileConfig.Read(given, faults),
        };
        var (resources, drain) = (ResourceConfig.Read(given, faults), DrainConfig.Read(given, faults));
        if (faults.Count > 0) throw new InvalidDataException(string.Join(". ", faults));
        return plan with
        {
            Faults =
            [
                .. plan.Faults.Select(fault =>
                    fault is PlannedFault.Stop stop ? stop with { Within = drain.Timeout } : fault),
            ],
            Options = options with
            {
                Gate = gate,
                Manager = options.Manager with
                {
                    Idempotency = gate.Idempotency,
                    HeartbeatInterval = capacity.HeartbeatInterval,
                    Slo = gate.Slo,
                    Files = gate.Files,
                },
                Worker = options.Worker with { Resources = resources, Files = gate.Files },
            },
        };
    }
}
