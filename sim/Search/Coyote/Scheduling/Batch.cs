using System.Diagnostics;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Monitors;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Small;
using Microsoft.Coyote;
using Microsoft.Coyote.Actors;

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

    /// <inheritdoc cref="Stage.SkippedPlaces"/>
    public int SkippedPlaces { get; init; }

    /// <summary>Every order of events of a program of decisions, or of a bounded program.</summary>
    public static Batch Complete(TestProgram program, int faults, uint seed = 1) =>
        new(program, DepthFirst.Configure()) { Faults = faults, IsComplete = true, Seed = seed };

    /// <param name="usualTurns">How many turns the earlier schedules had.</param>
    /// <param name="watcher">Gets what the machines do; null if nobody reads it.</param>
    /// <param name="aim">Null if Coyote's choices alone place the faults.</param>
    public Stage CreateStage(
        IActorRuntime runtime, int usualTurns, FailureStory? story, StepWatcher? watcher, FaultAim? aim)
    {
        var promises = new Promises(runtime, program.OnlyJudge) { Story = story };
        var rules = new Rules
        {
            Trace = watcher?.Trace,
            Watcher = watcher,
            Promises = promises,
            Bug = program.EffectBug,
        };
        return new Stage(runtime, rules)
        {
            Seed = Seed,
            Faults = Faults,
            SkippedPlaces = SkippedPlaces,
            UsualTurns = usualTurns,
            Story = story,
            Aim = aim,
        };
    }

    /// <summary>Stops at the first schedule that breaks a rule.</summary>
    public Explored Run()
    {
        var (schedules, began) = (configuration.TestingIterations, Stopwatch.GetTimestamp());
        var explored = Search();
        explored.Took = Stopwatch.GetElapsedTime(began);
        explored.IsCutOff = IsComplete && explored.Schedules == schedules;
        if (explored.Failure is not null) return explored;
        // Coyote does not rewrite this code. So it sees a clock, a thread or a random number only by what
        // that changes.
        configuration.WithTestingIterations(1);
        if (Search().FirstState != explored.FirstState)
            explored.Fail(RunFailure.Of(Uncontrolled.Runs()));
        configuration.WithTestingIterations(schedules);
        return explored;
    }

    private Explored Search() => new EngineRun(this) { Aim = new FaultAim(Seed) }.Run();
}
