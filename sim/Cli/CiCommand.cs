using System.CommandLine;
using System.Diagnostics;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>What the simulator checks on every change. One process compiles the nodes only once.</summary>
internal static class CiCommand
{
    private const int TwiceEvery = 20;

    public static Command Create()
    {
        var jobs = SimCommands.JobsOption();
        RunCommand.AtLeast(jobs, 1);
        var command = new Command("ci", "Runs the seeds and Coyote's schedules that every change must pass.")
        {
            jobs,
        };
        command.SetAction(parsed =>
        {
            var reports = AllProfiles.InCi.Select(set => Run(set, parsed.GetValue(jobs))).ToList();
            var passes = reports.TrueForAll(report => report.Failures.Count == 0);
            passes &= IsAllUsed(reports.SelectMany(report => report.Tally.Uses));
            foreach (var suite in Suite.All) passes &= Explore(suite, parsed.GetValue(jobs));
            Console.WriteLine(passes ? "every rule held" : "some checks failed; see above");
            return passes ? SimCommands.Ok : SimCommands.Failed;
        });
        return command;
    }

    /// <summary>A rule that judged nothing has proved nothing.</summary>
    internal static List<string> Idle(IEnumerable<KeyValuePair<string, long>> uses) =>
        [.. uses.GroupBy(use => use.Key).Where(all => all.All(use => use.Value == 0)).Select(all => all.Key)];

    private static bool IsAllUsed(IEnumerable<KeyValuePair<string, long>> uses)
    {
        var idle = Idle(uses);
        if (idle.Count > 0) Console.WriteLine($"no seed used these; draw them: {string.Join(", ", idle)}");
        return idle.Count == 0;
    }

    private static SeedReport Run((string Profile, IReadOnlyList<ulong> Seeds) set, int jobs)
    {
        var runs = new SeedRuns(AllProfiles.Named(set.Profile)!, jobs, TwiceEvery)
        {
            OnDone = new FailureReport(mutant: null).Print,
        };
        var report = runs.Run(set.Seeds);
        var verdict = ReportText.Verdict([.. report.Failures.Select(one => one.Failure.Checker)]);
        Console.WriteLine(
            $"{set.Profile}: {report.Seeds} seeds in {report.Took.TotalSeconds:F0} s: {verdict}");
        return report;
    }

    private static bool Explore(Suite suite, int jobs)
    {
        var (report, began) = (new CoyoteReport(Console.Out, ".", mutant: null), Stopwatch.GetTimestamp());
        var sampled = SuiteRunner.Run(SuiteRunner.SamplesInCi(suite), jobs);
        var goals = suite.Goals.ToDictionary(goal => $"{goal}", goal => sampled.Reached($"{goal}"));
        var passes = report.OfSample(suite, sampled) && IsAllUsed(goals);
        Console.WriteLine($"    took {Stopwatch.GetElapsedTime(began).TotalSeconds:F0} s");
        return passes;
    }
}
