using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Settings of route learning, each with its environment variable.</summary>
/// <param name="EwmaAlpha">Weight of a new sample.</param>
/// <param name="MinSamples">With this many samples, the observations get their full weight.</param>
/// <param name="MaxStaleness">After this time without a sample, the observations get no weight.</param>
/// <param name="LatencyCapMs">The highest overhead that counts. No answer counts as this much.</param>
public sealed record AdaptiveRoutingConfig(
    bool IsEnabled, double EwmaAlpha, int MinSamples, Duration MaxStaleness, int LatencyCapMs)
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
        var config = new AdaptiveRoutingConfig(
            reader.Flag("ADAPTIVE_ROUTING_ENABLED", Default.IsEnabled) && isBlended,
            reader.Real("ADAPTIVE_ROUTING_EWMA_ALPHA", Default.EwmaAlpha, 0.001, 1),
            reader.Whole("ADAPTIVE_ROUTING_MIN_SAMPLES", Default.MinSamples, 1, 1_000_000),
            reader.Time(
                "ADAPTIVE_ROUTING_MAX_STALENESS_SECONDS", Default.MaxStaleness, Duration.FromSeconds(1),
                Duration.FromMinutes(24 * 60)),
            reader.Whole("ADAPTIVE_ROUTING_LATENCY_CAP_MS", Default.LatencyCapMs, 1, 3_600_000));
        reader.Done();
        foreach (var warning in reader.Warnings) warnings.Add(warning);
        return config;
    }
}
