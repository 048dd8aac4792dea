using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>A ranking rule, with gate settings that turn it off.</summary>
/// <param name="Sentence">What it does.</param>
/// <param name="Scenario">The situation that it is for.</param>
/// <param name="Measure">What it should improve there.</param>
public sealed record RankingRule(
    string Name,
    string Sentence,
    RoutingScenario Scenario,
    TrialMeasure Measure,
    Func<GateConfig, GateConfig> Without);

/// <summary>The rules that the study can turn off.</summary>
public static class RankingRules
{
    public static IReadOnlyList<RankingRule> All { get; } =
    [
        new(
            "learning", "A datacenter that adds much time to its jobs gets fewer of them.",
            RoutingScenario.Overloaded, TrialMeasure.P95,
            gate => gate with { Routing = gate.Routing with { IsEnabled = false } }),
        new(
            "spillover", "A job that would wait long goes where cores are free sooner.",
            RoutingScenario.Flood, TrialMeasure.P95,
            gate => gate with { Capacity = gate.Capacity with { IsSpilloverEnabled = false } }),
        new(
            "hold-down", "A chosen datacenter stays for 30 s.",
            RoutingScenario.Unsteady, TrialMeasure.Moves,
            gate => gate with { Hysteresis = gate.Hysteresis with { HoldDown = Duration.Zero } }),
        new(
            "advantage", "After that another one has to be better by a fifth.",
            RoutingScenario.Unsteady, TrialMeasure.Mean,
            gate => gate with { Hysteresis = gate.Hysteresis with { SwitchBelow = 1 } }),
        new(
            "utilization", "The more cores of a datacenter are in use the worse is its score.",
            RoutingScenario.Unsteady, TrialMeasure.Moves,
            WithWeights(weights => weights with { Utilization = 0 })),
        new(
            "circuits", "The more managers of a datacenter do not answer the worse is its score.",
            RoutingScenario.Overloaded, TrialMeasure.P95,
            WithWeights(weights => weights with { Circuits = 0 })),
    ];

    private static Func<GateConfig, GateConfig> WithWeights(
        Func<ScoreWeights, ScoreWeights> change) => gate => gate with
        {
            Hysteresis = gate.Hysteresis with { Weights = change(gate.Hysteresis.Weights) },
        };
}
