using System.Runtime.CompilerServices;
using Microsoft.Coyote;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>How Coyote chooses between the world and the next fault.</summary>
/// <param name="Apply">Gets the most faults of a schedule.</param>
internal sealed record Strategy(string Name, Func<Configuration, uint, Configuration> Apply)
{
    public const string PortfolioName = "portfolio";

    // After so many steps, a fair strategy chooses at random.
    private const uint UnfairStepsMax = 200;

    // The world keeps its turn 15 times in 16.
    private const uint CoinsToSwitch = 4;

    /// <summary>Batches take these in turn, unless the user names one strategy.</summary>
    public static readonly IReadOnlyList<Strategy> Portfolio =
    [
        new("delay-bounding", (settings, faults) => settings.WithDelayBoundingStrategy(false, faults)),
        new("probabilistic", (settings, _) => settings.WithProbabilisticStrategy(CoinsToSwitch)),
        new("pct", (settings, faults) => settings.WithPrioritizationStrategy(false, faults)),
    ];

    public static readonly IReadOnlyList<Strategy> All =
    [
        .. Portfolio,
        new("fair-pct", (settings, faults) => settings.WithPrioritizationStrategy(true, faults)
            .WithMaxSchedulingSteps(UnfairStepsMax, int.MaxValue)),
        new("random", (settings, _) => settings.WithRandomStrategy()),
        new("q-learning", (settings, _) => settings.WithQLearningStrategy()),
    ];

    /// <summary>Tries every choice once, and then ends.</summary>
    public static readonly Strategy DepthFirst =
        new("depth-first", (settings, _) => WithDFSStrategy(settings));

    // Coyote offers this strategy on its command line, and keeps the method internal.
    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern Configuration WithDFSStrategy(Configuration settings);
}
