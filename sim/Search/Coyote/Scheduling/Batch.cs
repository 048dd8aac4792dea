using Hyperscale.Det.Sim.Engine;
using Microsoft.Coyote;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>Schedules of one program that one engine of Coyote runs.</summary>
/// <param name="configuration">Has the strategy, the number of schedules and the seed. The seed also draws
/// the settings of a cluster.</param>
internal sealed class Batch(TestProgram program, Configuration configuration)
{
    public TestProgram Program => program;

    public Configuration Configuration => configuration;

    public uint Seed { get; init; } = configuration.RandomGeneratorSeed ?? 1;

    /// <inheritdoc cref="Stage.Faults"/>
    public int Faults { get; init; } = 1;

    public bool IsComplete { get; private init; }

    /// <summary>Every order of events of a program of decisions.</summary>
    public static Batch Complete(TestProgram program, int faults) =>
        new(program, DepthFirst.Configure()) { Faults = faults, IsComplete = true };

    /// <summary>Stops at the first schedule that breaks a rule.</summary>
    public Explored Run()
    {
        var (schedules, explored) = (configuration.TestingIterations, new EngineRun(this).Run());
        if (explored.Failure is not null) return explored;
        // Coyote does not rewrite this code. So it sees a clock, a thread or a random number only by what
        // that changes.
        configuration.WithTestingIterations(1);
        if (new EngineRun(this).Run().FirstState != explored.FirstState)
            explored.Fail(RunFailure.Of(Uncontrolled.Runs()));
        configuration.WithTestingIterations(schedules);
        return explored;
    }
}
