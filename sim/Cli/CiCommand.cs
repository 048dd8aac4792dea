using System.CommandLine;
using System.Diagnostics;
using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Search.Census;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>What the simulator checks on every change. One process compiles the nodes only once.</summary>
internal static class CiCommand
{
    private const string Help = """
        It runs the first seeds of most profiles, rare seeds that have shown bugs, and Coyote's suites.

        It also fails if a rule had nothing to check, or if a fault or a kind of input never occurred.
        Then let a seed draw it, or give a reason in sim/Search/Census/allowed-gaps.txt.

        Examples:
          hyperscale-sim ci
          hyperscale-sim ci --only small-worlds clusters
          hyperscale-sim ci --only coyote
        """;

    private const int TwiceEvery = 20;
    private const string Clusters = "clusters";
    private const string Loads = "loads";
    private const string SmallWorlds = "small-worlds";
    private const string Coyote = "coyote";
    private const string Upgrade = "upgrade";

    // In the last two, an older gate acknowledges a cancellation, and an older manager leaves a snapshot.
    private static readonly ulong[] UpgradeSeeds =
        [1, 2, 3, 4, 5, 6, 7, 8, 15_885_164_000_000_050, 15_885_164_000_000_072];

    public static Command Create()
    {
        var jobs = SimCommands.JobsOption();
        RunCommand.AtLeast(jobs, 1);
        string[] all = [SmallWorlds, Clusters, Loads, Coyote];
        var only = SimCommands.Option(
            "--only", all, $"Run only these parts; there is also '{Upgrade}', which needs git's history");
        only.HelpName = "PART";
        only.AllowMultipleArgumentsPerToken = true;
        only.AcceptOnlyFromAmong([.. all, Upgrade]);
        var command = new DescribedCommand(
            "ci", "Run the seeds and Coyote's schedules that every change must pass", Help)
        {
            jobs, only,
        };
        command.SetAction(parsed =>
        {
            var passes = TappedCore.Load()
                .Call(
                    typeof(CiCommand), nameof(RunParts), parsed.GetValue(only) ?? all, parsed.GetValue(jobs));
            return passes is true ? SimCommands.Ok : SimCommands.Failed;
        });
        return command;
    }

    /// <summary>Runs in the copy of the simulator that has the tapped core.</summary>
    public static bool RunParts(string[] parts, int jobs)
    {
        var sets = AllProfiles.InCi.ToLookup(set => AllProfiles.Named(set.Profile) switch
        {
            ClusterProfile => Clusters,
            SmallProfile => SmallWorlds,
            _ => Loads,
        });
        var (passes, run) = (true, new Runner(jobs, new FailureReport(mutant: null)));
        var coyote = new CoyoteReport(Console.Out, ".", mutant: null);
        if (parts.Contains(SmallWorlds))
            foreach (var set in sets[SmallWorlds]) passes &= RunWithCensus(set.Profile, [set], [], run);
        if (parts.Contains(Clusters))
            passes &= RunWithCensus(Clusters, sets[Clusters], TypeCensus.Machines.Where(IsInClusters), run);
        if (parts.Contains(Loads)) passes &= Run(sets[Loads], run);
        if (parts.Contains(Upgrade)) passes &= Passes(Run((Upgrade, UpgradeSeeds), run));
        if (parts.Contains(Coyote)) passes &= Explore(coyote, jobs);
        Console.WriteLine(passes ? "every rule held" : "some checks failed; see above");
        if (!run.Failures.TellFirst()) coyote.TellFirst();
        return passes;
    }

    /// <summary>A rule that judged nothing has proved nothing.</summary>
    internal static List<string> Idle(IEnumerable<KeyValuePair<string, long>> uses) =>
        [.. uses.GroupBy(use => use.Key).Where(all => all.All(use => use.Value == 0)).Select(all => all.Key)];

    private static bool IsInClusters(Type machine) =>
        machine.Namespace?.Split('.') is [_, _, "Nodes" or "Decisions", ..];

    /// <param name="expected">Machines that count even if no seed steps them.</param>
    private static bool RunWithCensus(
        string world, IEnumerable<(string, IReadOnlyList<ulong>)> sets, IEnumerable<Type> expected,
        Runner run)
    {
        var census = new TypeCensus();
        foreach (var machine in expected) census.Expect(machine);
        TypeCensus.Current = census;
        var passes = Run(sets, run);
        TypeCensus.Current = null;

        var faults = AllowedGaps.Read().ListFaults(world, census.ListGaps());
        faults.ForEach(Console.WriteLine);
        if (faults.Count > 0)
            Console.WriteLine($"let seeds draw these, or give a reason in {AllowedGaps.File}");
        return passes && faults.Count == 0;
    }

    private static bool Run(IEnumerable<(string, IReadOnlyList<ulong>)> sets, Runner run)
    {
        var reports = sets.Select(set => Run(set, run)).ToList();
        var clusters = reports.Select(report => report.Tally).OfType<ClusterTally>();
        foreach (var row in ClusterTally.ListExcuses(clusters))
            Console.WriteLine($"    {row[0]} excuses {row[2]} of {row[1]} jobs");
        foreach (var row in ClusterTally.ListSkips(clusters))
            Console.WriteLine($"    in {row[1]} seeds, {row[0]}");
        return IsAllUsed(reports.SelectMany(report => report.Tally.Uses)) && reports.TrueForAll(Passes);
    }

    private static bool Passes(SeedReport report) => report is { Failures.Count: 0, MissedSubject: null };

    private static bool IsAllUsed(IEnumerable<KeyValuePair<string, long>> uses)
    {
        var idle = Idle(uses);
        if (idle.Count > 0) Console.WriteLine($"no seed used these; draw them: {string.Join(", ", idle)}");
        return idle.Count == 0;
    }

    private static SeedReport Run((string Profile, IReadOnlyList<ulong> Seeds) set, Runner run)
    {
        var runs = new SeedRuns(AllProfiles.Named(set.Profile)!, run.Jobs, TwiceEvery)
        {
            OnDone = run.Failures.Print,
        };
        var report = runs.Run(set.Seeds);
        var verdict = ReportText.Verdict([.. report.Failures.Select(one => one.Failure.Checker)]);
        Console.WriteLine(
            $"{set.Profile}: {report.Seeds} seeds in {report.Took.TotalSeconds:F0} s: {verdict}");
        if (report.MissedSubject is { } missed) Console.WriteLine(missed);
        return report;
    }

    /// <summary>A search takes one thread, so the batches of all suites share the threads.</summary>
    private static bool Explore(CoyoteReport report, int jobs)
    {
        var began = Stopwatch.GetTimestamp();
        // The longest ones come first, so that no thread waits for the last one.
        var samples = Suite.All.SelectMany(SuiteRunner.SamplesInCi);
        List<Batch> batches = [.. samples, .. Suite.All.SelectMany(SuiteRunner.SearchesInCi)];
        var results = SuiteRunner.RunEach(batches, jobs);
        var byProgram = batches.Zip(results).ToLookup(pair => pair.First.Program, pair => pair.Second);
        var passes = true;
        foreach (var suite in Suite.All)
        {
            // Nothing runs after a broken rule.
            foreach (var search in suite.Searches.Where(byProgram.Contains))
                passes &= report.OfCompleteSearch(suite.Name, search, byProgram[search].Single());
            if (!byProgram.Contains(suite.Clusters)) continue;
            var sampled = Explored.Sum([.. byProgram[suite.Clusters]]);
            var goals = suite.Goals.ToDictionary(goal => $"{goal}", goal => sampled.Reached($"{goal}"));
            passes &= report.OfSample(suite, sampled) && IsAllUsed(goals);
        }

        var schedules = results.Sum(result => result.Schedules);
        var took = Stopwatch.GetElapsedTime(began);
        Console.WriteLine($"coyote: {schedules} schedules in {took.TotalSeconds:F0} s");
        return passes;
    }

    private sealed record Runner(int Jobs, FailureReport Failures);
}
