using System.CommandLine;
using System.Diagnostics;
using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Search.Census;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>What the simulator checks on every change. One process compiles the nodes only once.</summary>
internal static class CiCommand
{
    private const int TwiceEvery = 20;
    private const string Clusters = "clusters";
    private const string Loads = "loads";
    private const string SmallWorlds = "small-worlds";
    private const string Coyote = "coyote";

    public static Command Create()
    {
        var jobs = SimCommands.JobsOption();
        RunCommand.AtLeast(jobs, 1);
        string[] all = [SmallWorlds, Clusters, Loads, Coyote];
        var only = SimCommands.Option("--only", all, "Runs only these parts.");
        only.AllowMultipleArgumentsPerToken = true;
        only.AcceptOnlyFromAmong(all);
        var command = new Command("ci", "Runs the seeds and Coyote's schedules that every change must pass.")
        {
            jobs, only,
        };
        command.SetAction(parsed =>
        {
            var passes = TappedCore.Load()
                .Call(
                    typeof(CiCommand), nameof(RunParts), parsed.GetValue(only) ?? all, parsed.GetValue(jobs));
            Console.WriteLine(passes is true ? "every rule held" : "some checks failed; see above");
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
        var passes = true;
        if (parts.Contains(SmallWorlds))
            foreach (var set in sets[SmallWorlds]) passes &= RunWithCensus(set.Profile, [set], [], jobs);
        if (parts.Contains(Clusters))
            passes &= RunWithCensus(Clusters, sets[Clusters], TypeCensus.Machines.Where(IsInClusters), jobs);
        if (parts.Contains(Loads)) passes &= Run(sets[Loads], jobs);
        if (parts.Contains(Coyote))
            foreach (var suite in Suite.All) passes &= Explore(suite, jobs);
        return passes;
    }

    /// <summary>A rule that judged nothing has proved nothing.</summary>
    internal static List<string> Idle(IEnumerable<KeyValuePair<string, long>> uses) =>
        [.. uses.GroupBy(use => use.Key).Where(all => all.All(use => use.Value == 0)).Select(all => all.Key)];

    private static bool IsInClusters(Type machine) =>
        machine.Namespace?.Split('.') is [_, _, "Nodes" or "Decisions", ..];

    /// <param name="expected">Machines that count even if no seed steps them.</param>
    private static bool RunWithCensus(
        string world, IEnumerable<(string, IReadOnlyList<ulong>)> sets, IEnumerable<Type> expected, int jobs)
    {
        var census = new TypeCensus();
        foreach (var machine in expected) census.Expect(machine);
        TypeCensus.Current = census;
        var passes = Run(sets, jobs);
        TypeCensus.Current = null;

        var faults = AllowedGaps.Read().ListFaults(world, census.ListGaps());
        faults.ForEach(Console.WriteLine);
        if (faults.Count > 0)
            Console.WriteLine($"let seeds draw these, or give a reason in {AllowedGaps.File}");
        return passes && faults.Count == 0;
    }

    private static bool Run(IEnumerable<(string, IReadOnlyList<ulong>)> sets, int jobs)
    {
        var reports = sets.Select(set => Run(set, jobs)).ToList();
        var clusters = reports.Select(report => report.Tally).OfType<ClusterTally>();
        foreach (var row in ClusterTally.ListExcuses(clusters))
            Console.WriteLine($"    {row[0]} excuses {row[2]} of {row[1]} jobs");
        return IsAllUsed(reports.SelectMany(report => report.Tally.Uses))
            && reports.TrueForAll(report => report.Failures.Count == 0);
    }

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
