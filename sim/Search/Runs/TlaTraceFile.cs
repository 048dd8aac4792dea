using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>Writes a run as steps of a trace module in <c>tla/</c>.</summary>
public static class TlaTraceFile
{
    /// <summary>Runs a plan and writes its trace into the folder, also if the run fails.</summary>
    public static RunResult Run(Plan plan, DirectoryInfo folder)
    {
        var checkers = AllCheckers.Create();
        var specification = checkers.OfType<VsrSpecification>().Single();
        specification.KeepsSteps = true;
        var result = PlanRunner.Run(plan, checkers: checkers);
        Write(folder, plan.Profile, plan.Seed, specification.Traces.SelectMany(trace => trace.Lines()));
        return result;
    }

    internal static void Write(DirectoryInfo folder, string profile, ulong seed, IEnumerable<string> lines)
    {
        folder.Create();
        File.WriteAllText(
            Path.Combine(folder.FullName, $"{profile}-{seed}.trace"),
            string.Concat(lines.Select(line => $"{line}\n")));
    }
}
