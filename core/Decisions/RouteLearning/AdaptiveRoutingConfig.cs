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

    /// <summary>Their older names start with this.</summary>
    public const string OlderPrefix = "ROUTE_LEARNING_";

    public static readonly AdaptiveRoutingConfig Default = new(
        IsEnabled: true,
        EwmaAlpha: 0.2,
        MinSamples: 3,
        MaxStaleness: Duration.FromMinutes(30),
        LatencyCapMs: 60_000);

    /// <summary>Reads the settings that start with <see cref="Prefix"/>, or else with
    /// <see cref="OlderPrefix"/>. Missing ones get their defaults. Faults are added to
    /// <paramref name="faults"/>, older names to <paramref name="warnings"/>.</summary>
    public static AdaptiveRoutingConfig Read(
        IEnumerable<GivenSetting> given, ICollection<string> faults, ICollection<string> warnings)
    {
        var reader = new SettingsReader(Prefix, given, faults, OlderPrefix);
        foreach (var name in (string[])["ENABLED", "EWMA_ALPHA", "MIN_SAMPLES", "MAX_STALENESS_SECONDS"])
            reader.Formerly(OlderPrefix + name, Prefix + name);
        var isBlended = reader.OlderFlag("ROUTE_LEARNING_USE_BLENDED_LATENCY", "ADAPTIVE_ROUTING_ENABLED");
        var config = reader.Read(Default, Declared);
        foreach (var warning in reader.Warnings) warnings.Add(warning);
        return config with { IsEnabled = config.IsEnabled && isBlended };
    }
}
