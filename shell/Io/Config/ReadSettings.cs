using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Shell.Io.Config;

/// <summary>The settings that environment and configuration file give by name.</summary>
public sealed record ReadSettings(
    IdempotencyConfig Idempotency,
    RetryBudgetConfig RetryBudget,
    BestEffortConfig BestEffort,
    CapacityConfig Capacity,
    AdaptiveRoutingConfig Routing,
    ResourceConfig Resources,
    SloConfig Slo)
{
    /// <summary>Where nothing is given.</summary>
    public static readonly ReadSettings Default = new(
        IdempotencyConfig.Default, RetryBudgetConfig.Standard, BestEffortConfig.Standard,
        CapacityConfig.Default, AdaptiveRoutingConfig.Default, ResourceConfig.Default, SloConfig.Default);

    public FileConfig Files { get; init; } = FileConfig.Default;

    public ArchiveConfig Archive { get; init; } = ArchiveConfig.Default;

    public DrainConfig Drain { get; init; } = DrainConfig.Default;
}
