using Microsoft.Coyote;
using Microsoft.Coyote.Actors;
using Microsoft.Coyote.Logging;
using Microsoft.Coyote.SystematicTesting;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>Lets Coyote search the schedules of a suite, or follow a saved one.</summary>
internal static class SuiteRunner
{
    /// <summary>Stops at the first schedule that breaks a rule.</summary>
    public static SuiteResult Explore(
        Suite suite, PlantedBug? bug, Strategy strategy, int iterations, int seed)
    {
        var reached = new int[suite.Goals.Count];
        var schedules = 0;
        Cluster run = null!;
        using var engine = TestingEngine.Create(
            strategy.Apply(Settings().WithTestingIterations((uint)iterations))
                .WithRandomGeneratorSeed((uint)seed),
            (IActorRuntime runtime) =>
            {
                run = new Cluster(suite.Setups[schedules++ % suite.Setups.Count], bug);
                run.Run(runtime);
            });
        engine.RegisterEndIterationCallBack(_ =>
        {
            for (var goal = 0; goal < reached.Length; goal++)
                if (suite.Goals[goal].IsReached(run)) reached[goal]++;
        });
        RunQuietly(engine);
        var broken = engine.TestReport.NumOfFoundBugs > 0
            ? new Schedule(run.Setup, bug, engine.ReproducibleTrace)
            : null;
        return new SuiteResult(schedules, reached, ViolationOf(engine.TestReport), broken);
    }

    /// <summary>Follows a schedule. Returns the broken rule, or null.</summary>
    /// <param name="story">Gets a line for each input and each report of a node.</param>
    /// <param name="fits">False if the nodes do something else than when the schedule was saved.</param>
    public static string? Replay(Schedule schedule, TextWriter story, out bool fits)
    {
        var run = new Cluster(schedule.Setup, schedule.Bug) { Story = story };
        using var engine = TestingEngine.Create(
            Settings().WithReproducibleTrace(schedule.Trace), (IActorRuntime runtime) => run.Run(runtime));
        RunQuietly(engine);
        var violation = ViolationOf(engine.TestReport);
        fits = violation is not null || run.IsOver;
        return violation;
    }

    private static void RunQuietly(TestingEngine engine)
    {
        using var nowhere = new TextWriterLogger(TextWriter.Null, VerbosityLevel.None);
        engine.SetLogger(nowhere);
        engine.Run();
    }

    private static Configuration Settings() => Configuration.Create()
        .WithTelemetryEnabled(false)
        // A busy machine is no deadlock.
        .WithDeadlockTimeout(60_000)
        .WithMaxSchedulingSteps(Strategy.StepsMax, Strategy.StepsMax)
        // Ticks limit how long a monitor may be hot.
        .WithLivenessTemperatureThreshold(Strategy.StepsMax)
        .WithFailureOnMaxStepsBoundEnabled();

    private static string? ViolationOf(TestReport report) => report.BugReports
        .Concat(report.InternalErrors)
        .Concat(report.UncontrolledInvocations.Select(call => $"Coyote does not control {call}"))
        .FirstOrDefault();
}

/// <param name="Reached">For each goal of the suite, how many schedules reached it.</param>
/// <param name="Violation">The broken rule; null if there is none.</param>
/// <param name="Broken">The schedule that broke it, if Coyote has one.</param>
internal sealed record SuiteResult(
    int Schedules, IReadOnlyList<int> Reached, string? Violation, Schedule? Broken);
