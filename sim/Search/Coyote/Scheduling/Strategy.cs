using Microsoft.Coyote;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>How Coyote chooses the next actor.</summary>
internal sealed record Strategy(string Name, Func<Configuration, Configuration> Apply)
{
    public const string PortfolioName = "portfolio";

    // The most changes of priority, or delays, in a schedule.
    private const uint Depth = 8;

    // After so many steps, a fair strategy chooses at random.
    private const uint UnfairStepsMax = 200;

    // An actor keeps its turn 3 times in 4.
    private const uint CoinsToSwitch = 2;

    /// <summary>Batches take these in turn, unless the user names one strategy.</summary>
    public static readonly IReadOnlyList<Strategy> Portfolio =
    [
        new("pct", settings => settings.WithPrioritizationStrategy(isFair: false, Depth)),
        new("random", settings => settings.WithRandomStrategy()),
        new("fair-pct", settings => settings.WithPrioritizationStrategy(isFair: true, Depth)
            .WithMaxSchedulingSteps(UnfairStepsMax, 100_000)),
        new("probabilistic", settings => settings.WithProbabilisticStrategy(CoinsToSwitch)),
    ];

    public static readonly IReadOnlyList<Strategy> All =
    [
        .. Portfolio,
        new("delay-bounding", settings => settings.WithDelayBoundingStrategy(isFair: false, Depth)),
        new("q-learning", settings => settings.WithQLearningStrategy()),
    ];
}
