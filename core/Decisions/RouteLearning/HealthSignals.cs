using System.Globalization;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Everything that a gate knows about the health of a datacenter (AD-41, AD-42).</summary>
/// <param name="Managers">From its managers, workers and free cores.</param>
/// <param name="Resources">From the CPU and memory of its workers.</param>
/// <param name="Latency">The worst rule that its latencies break.</param>
/// <param name="Prediction">Null if it is turned off, or if no worker has reported.</param>
public sealed record HealthSignals(
    HealthVerdict Managers, HealthVerdict Resources, SloRule Latency, SloPrediction? Prediction)
{
    public static readonly HealthSignals Healthy = new(default, default, SloRule.None, null);

    /// <summary>The health without latencies. A datacenter that is only far from its targets is well.
    /// </summary>
    public HealthVerdict Hard =>
        Resources.Reason == HealthReason.None ? Managers : HealthVerdict.Worse(Managers, Resources);

    public DatacenterHealth LatencyHealth => SloHealthClassifier.HealthOf(Latency);

    /// <summary>Each signal with its name and reason. A healthy one has no reason.</summary>
    public IReadOnlyList<(string Name, DatacenterHealth Health, string Reason)> All =>
    [
        ("managers", Managers.Health, RoutingTexts.Of(Managers.Reason)),
        ("resources", Resources.Health, RoutingTexts.Of(Resources.Reason)),
        ("latency", LatencyHealth, RoutingTexts.Of(Latency)),
    ];

    /// <summary>All signals and the prediction in one line.</summary>
    public string Text => string.Join("; ", All
        .Select(signal => $"{signal.Name} {signal.Health.ToString().ToLowerInvariant()}"
            + (signal.Reason == "" ? "" : $" ({signal.Reason})"))
        .Concat(Prediction is { } predicted ? [predicted.Text] : []));
}

/// <summary>The score that a datacenter's workers are expected to cause; 1 is the best.</summary>
/// <param name="Cpu">The used share of their cores, 0 to 1.</param>
/// <param name="Memory">The same of their memory.</param>
public sealed record SloPrediction(double Score, double Cpu, double Memory)
{
    public bool IsCrowded => Math.Max(Cpu, Memory) >= ResourceAwareSloPredictor.ShareMin;

    public string Reason => string.Create(
        CultureInfo.InvariantCulture,
        $"its workers use {100 * Cpu:F0}% of their CPU and {100 * Memory:F0}% of their memory");

    public string Text =>
        string.Create(CultureInfo.InvariantCulture, $"predicted score {Score:F2} ({Reason})");
}
