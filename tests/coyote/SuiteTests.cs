using Hyperscale.Det.Sim.Cli;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Hyperscale.Det.Tests.Sim;
using Microsoft.Coyote;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>Runs the programs of a suite. A failure has the last steps, and the command that replays Coyote's
/// trace.</summary>
public abstract class SuiteTests(ITestOutputHelper output)
{
    // hyperscale-sim ci samples from seed 1 on.
    private const uint Seed = 1_000_000;

    private static readonly string Folder =
        Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "schedules")).FullName;

    private static string Name => TestContext.Current.TestMethod!.MethodName;

    private protected static Configuration Pct(uint schedules) => Configuration.Create()
        .WithPrioritizationStrategy(isFair: true, priorityChangeBound: 8)
        .WithTestingIterations(schedules)
        .WithRandomGeneratorSeed(Seed);

    private protected void EveryScheduleHolds(TestProgram program, int faults = 1) =>
        Passes(report => report.OfCompleteSearch(Name, program, Batch.Complete(program, faults).Run()));

    /// <summary>For a bounded program. <c>hyperscale-sim ci</c> searches its departures.</summary>
    private protected void UsualOrderHolds(TestProgram program) => EveryScheduleHolds(program, faults: 0);

    private protected void SampleHolds(TestProgram program, Configuration configuration) =>
        Passes(report => report.OfSample(Name, new Batch(program, configuration).Run()));

    /// <summary>The bug's monitor fails, and it fails in the same way on the saved trace. That has a
    /// page.</summary>
    private protected void MonitorFinds(PlantedBug bug)
    {
        var found = SuiteRunner.Run(SuiteRunner.Hunt(bug, schedules: 500, seed: 1), jobs: 1);

        Passes(report => report.OfHunt(Name, bug, found));
        var saved = TestMethods.Read(TestMethods.Write(found.Broken!)!, out var fault);
        Assert.True(saved is not null, fault);
        Assert.Equal(found.Failure!.Message, saved.Replay(new())?.Message);

        var (trace, page) = (Path.Combine(Folder, $"{Name}.json"), Path.Combine(Folder, $"{Name}.html"));
        File.WriteAllText(trace, found.Broken!.Write());
        string[] replay = ["explore", "--coyote", "--replay", trace, "--html", page, "--html-steps", "2000"];
        Assert.Equal(SimCommands.Failed, SimCall.Run(replay).GetAwaiter().GetResult().ExitCode);
        Assert.EndsWith("</html>", File.ReadAllText(page).TrimEnd(), StringComparison.Ordinal);
    }

    private void Passes(Func<CoyoteReport, bool> search)
    {
        using var text = new StringWriter();
        var report = new CoyoteReport(text, Folder, mutant: null);
        var passes = search(report);
        report.TellFirst();
        Assert.True(passes, $"{text}");
        output.Write($"{text}");
    }
}
