using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>Writes a run as steps of <c>tla/PerJobVsrTrace.tla</c>.</summary>
public static class TlaTraceFile
{
    /// <summary>Runs a plan and writes its trace into the folder, also if the run fails.</summary>
    public static RunResult Run(Plan plan, DirectoryInfo folder)
    {
        var checkers = AllCheckers.Create();
        var specification = checkers.OfType<VsrSpecification>().Single();
        specification.KeepsSteps = true;
        var result = PlanRunner.Run(plan, checkers: checkers);
        folder.Create();
        File.WriteAllText(
            Path.Combine(folder.FullName, $"{plan.Profile}-{plan.Seed}.trace"),
            string.Concat(
                specification.Traces.SelectMany(trace => trace.Lines()).Select(line => $"{line}\n")));
        return result;
    }
}
