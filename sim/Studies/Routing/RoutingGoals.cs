using System.Globalization;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>A goal for routing in a scenario.</summary>
/// <param name="Measured">The measured result as text.</param>
public sealed record RoutingGoal(string Name, bool IsMet, string Measured);

/// <summary>The goals of routing.</summary>
public static class RoutingGoals
{
    private const double RttBelowRandomMin = 0.5;
    private const double LoadVariationMax = 0.3;
    private const double SwitchRateMax = 0.01;

    private static readonly Duration FailoverMax = Duration.FromSeconds(10);

    /// <param name="ours">Results of the gates' router.</param>
    /// <param name="random">Results of random routing.</param>
    public static IReadOnlyList<RoutingGoal> Of(StudyMeasures ours, StudyMeasures random)
    {
        var below = 1 - (ours.RttP50Ms / random.RttP50Ms);
        var goals = new List<RoutingGoal>
        {
            new(
                "median RTT at least 50% below random",
                below >= RttBelowRandomMin,
                Text($"{below * 100:F1}% below")),
            new(
                "load variation below 0.3",
                ours.LoadVariation < LoadVariationMax,
                Text($"{ours.LoadVariation:F3}")),
            new(
                "switches below 1% of decisions",
                ours.SwitchRate < SwitchRateMax,
                Text($"{ours.SwitchRate * 100:F2}%")),
        };
        if (ours.Failover is { } failover)
        {
            goals.Add(new(
                "dead datacenter avoided in less than 10 s",
                failover < FailoverMax,
                Text($"{failover.Nanoseconds / 1e9:F1} s")));
        }

        return goals;
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
