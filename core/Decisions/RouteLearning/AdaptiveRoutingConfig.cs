using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Settings of route learning.</summary>
[Settings]
public sealed partial record AdaptiveRoutingConfig(
    [Setting("ADAPTIVE_ROUTING_ENABLED", "whether gates learn from earlier jobs")]
    bool IsEnabled,
    [Setting("ADAPTIVE_ROUTING_EWMA_ALPHA", "weight of the newest job in the average", Min = 0.001, Max = 1)]
    double EwmaAlpha,
    [Setting("ADAPTIVE_ROUTING_MIN_SAMPLES",
        "jobs until the average has its full weight", Min = 1, Max = 1_000_000)]
    int MinSamples,
    [Setting("ADAPTIVE_ROUTING_MAX_STALENESS_SECONDS",
        "after this time without a job, the average is forgotten", Min = "1s", Max = "1d")]
    Duration MaxStaleness,
    [Setting("ADAPTIVE_ROUTING_LATENCY_CAP_MS",
        "the longest delay that counts, in milliseconds. A datacenter that does not respond gets this "
        + "delay", Min = 1, Max = 3_600_000)]
    int LatencyCapMs)
{
    /// <summary>All settings start with this.</summary>
    public const string Prefix = "ADAPTIVE_ROUTING_";

    public static readonly AdaptiveRoutingConfig Default = new(
        IsEnabled: true,
        EwmaAlpha: 0.2,
        MinSamples: 3,
        MaxStaleness: Duration.FromMinutes(30),
        LatencyCapMs: 60_000);

    /// <summary>Reads the settings that start with <see cref="Prefix"/>. Missing ones get their defaults.
    /// </summary>
    public static AdaptiveRoutingConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults) =>
        new SettingsReader(Prefix, given, faults).Read(Default, Declared);
}
