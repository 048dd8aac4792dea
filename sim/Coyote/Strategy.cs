using System.Runtime.CompilerServices;
using Microsoft.Coyote;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>How Coyote chooses the next actor.</summary>
internal sealed record Strategy(string Name, Func<Configuration, Configuration> Apply)
{
    /// <summary>Ticks bound a schedule, so one with this many steps never ends.</summary>
    public const uint StepsMax = 200_000;

    // After so many steps, a fair strategy chooses at random.
    private const uint UnfairStepsMax = 2_000;

    public static readonly Strategy Portfolio = new("portfolio", Fair);

    public static readonly IReadOnlyList<Strategy> All =
    [
        Portfolio,
        new("random", settings => settings.WithRandomStrategy()),
        new("pct", settings => settings.WithPrioritizationStrategy(isFair: false)),
        new("fair-pct", settings => Fair(settings).WithPrioritizationStrategy(isFair: true)),
        new("q-learning", settings => settings.WithQLearningStrategy()),
    ];

    /// <summary>Tries every choice once, and then ends.</summary>
    public static readonly Strategy DepthFirst = new("depth-first", WithDFSStrategy);

    // Coyote offers this strategy on its command line, and keeps the method internal.
    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern Configuration WithDFSStrategy(Configuration settings);

    private static Configuration Fair(Configuration settings) =>
        settings.WithMaxSchedulingSteps(UnfairStepsMax, StepsMax);
}
