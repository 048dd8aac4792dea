using Microsoft.Coyote;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>How Coyote chooses the next actor.</summary>
internal sealed record Strategy(string Name, Func<Configuration, Configuration> Apply)
{
    // The most changes of priority, or delays, in a schedule.
    private const uint Depth = 8;

    // After so many steps, a fair strategy chooses at random.
    private const uint UnfairStepsMax = 200;

    // An actor keeps its turn 3 times in 4.
    private const uint CoinsToSwitch = 2;

    /// <summary>Coyote's default: its schedules take several strategies in turn.</summary>
    public static readonly Strategy Portfolio = new("portfolio", settings => settings);

    public static readonly IReadOnlyList<Strategy> All =
    [
        Portfolio,
        new("pct", settings => settings.WithPrioritizationStrategy(isFair: false, Depth)),
        new("random", settings => settings.WithRandomStrategy()),
        new("fair-pct", settings => settings.WithPrioritizationStrategy(isFair: true, Depth)
            .WithMaxSchedulingSteps(UnfairStepsMax, 100_000)),
        new("probabilistic", settings => settings.WithProbabilisticStrategy(CoinsToSwitch)),
        new("delay-bounding", settings => settings.WithDelayBoundingStrategy(isFair: false, Depth)),
        new("q-learning", settings => settings.WithQLearningStrategy()),
    ];
}
