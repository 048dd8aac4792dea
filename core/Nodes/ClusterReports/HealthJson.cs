using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;

namespace Hyperscale.Det.Nodes.ClusterReports;

/// <summary>The health of a datacenter, as a gate routes by it.</summary>
/// <param name="State">The worse of the signals <c>managers</c> and <c>resources</c>.</param>
/// <param name="Prediction">Null if it is turned off, or if no worker has reported.</param>
public sealed record HealthJson(
    DatacenterHealth State, IReadOnlyList<SignalJson> Signals, PredictionJson? Prediction)
{
    public static HealthJson Of(HealthSignals signals) => new(
        signals.Hard.Health,
        [.. signals.All.Select(signal => new SignalJson(signal.Name, signal.Health, signal.Reason))],
        signals.Prediction is { } predicted ? new PredictionJson(predicted.Score, predicted.Reason) : null);
}

/// <param name="Name"><c>managers</c>, <c>resources</c> or <c>latency</c>.</param>
/// <param name="Reason">Empty for a healthy one.</param>
public sealed record SignalJson(string Name, DatacenterHealth State, string Reason);

/// <param name="Score">1 for idle workers; lower is better.</param>
public sealed record PredictionJson(double Score, string Reason);
