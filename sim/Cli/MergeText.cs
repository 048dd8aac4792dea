using Hyperscale.Det.Sim.Search.Fleet;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Prints merged results. The last line is the verdict.</summary>
internal static class MergeText
{
    public static void Print(MergedResults merged, IReadOnlyList<string> problems)
    {
        foreach (var build in merged.Builds) Console.WriteLine($"build {build}");
        foreach (var profile in merged.Batches.Select(one => one.Batch).GroupBy(batch => batch.Profile))
        {
            Console.WriteLine(
                $"{profile.Key}: {profile.Sum(batch => (decimal)batch.Seeds.Size())} seeds, "
                + $"{profile.Sum(batch => (decimal)batch.Events)} events");
        }

        PrintFaults(merged.Faults);
        var failures = merged.Failures;
        foreach (var failure in failures) Console.WriteLine($"{failure.Message}\n{failure.Replay}");
        foreach (var problem in merged.MissedSubjects.Concat(problems)) Console.WriteLine(problem);
        if (failures.Count == 0 && merged.HasFailed)
            Console.WriteLine("no seed failed, but a profile has not tested its subject");
        else if (failures.Count == 0 && problems.Count > 0)
            Console.WriteLine("no seed failed, but the results are not one whole run");
        else
            Console.WriteLine(ReportText.Verdict([.. failures.Select(failure => failure.Checker)])
                + (problems.Count > 0 ? "; the results are not one whole run" : ""));
    }

    private static void PrintFaults(SortedDictionary<string, Int128> counts)
    {
        var never = counts.Where(one => one.Value == 0).Select(one => one.Key).ToList();
        var rarest = counts.Where(one => one.Value != 0).OrderBy(one => one.Value).Take(3)
            .Select(one => $"{one.Key} {one.Value}").ToList();
        Console.WriteLine($"{counts.Count - never.Count} of {counts.Count} faults fired");
        if (rarest.Count > 0) Console.WriteLine($"  rarest: {string.Join(", ", rarest)}");
        if (never.Count > 0) Console.WriteLine($"  never fired: {string.Join(", ", never)}");
    }
}
