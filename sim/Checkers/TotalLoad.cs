using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Compares what load machines have sent with the total of their workflow.</summary>
internal static class TotalLoad
{
    private static readonly Duration Window = Duration.FromSeconds(5);

    /// <summary>A higher rate, more users or more iterations than the total; null if there is none.</summary>
    /// <param name="loads">Of one workflow.</param>
    public static string? Excess(JobSpec job, List<SimProcess> loads)
    {
        var workflow = job.Workflows.First(one => one.Name == loads[0].Workflow.Name);
        var copies = job.Datacenters.IsTotal ? 1 : job.Datacenters.Count;
        var excess = workflow.Rate is { } rate
            ? OfRate(loads, rate.Thousandths * copies)
            : OfUsers(loads, workflow.Vus!.Value * copies);
        excess ??= OfIterations(loads, workflow.Iterations * copies);
        return excess is null ? null : $"workflow '{workflow.Name}' of {loads[0].Attempt.Slot.Job} {excess}";
    }

    private static string? OfRate(List<SimProcess> loads, long thousandths)
    {
        var runs = loads.SelectMany(load => load.Machine!.Runs.Select(run => (run.At, Load: load)))
            .OrderBy(run => run.At).ToList();
        var most = (int)(thousandths * Window.Milliseconds / 1_000_000);
        for (var (first, last) = (0, 0); last < runs.Count; last++)
        {
            while (runs[last].At - runs[first].At >= Window) first++;
            var count = last - first + 1;
            // Workers begin at different times, so each can have one more run in a window.
            var workers = count > most ? runs[first..(last + 1)].DistinctBy(run => run.Load).Count() : 0;
            if (count > most + workers)
                return $"began {count} runs in the {Window} up to {runs[last].At}; its total is {most}";
        }

        return null;
    }

    private static string? OfUsers(List<SimProcess> loads, int most)
    {
        var users = loads.SelectMany(load => load.Machine!.Runs.GroupBy(run => run.User, run => run.At))
            .Select(user => (From: user.First(), To: user.Last())).ToList();
        foreach (var (at, _) in users)
        {
            var count = users.Count(user => user.From <= at && at <= user.To);
            if (count > most) return $"has {count} users at {at}; its total is {most}";
        }

        return null;
    }

    // The retry of a worker repeats the iterations after its last report.
    private static string? OfIterations(List<SimProcess> loads, long? most) =>
        loads.Sum(load => (long)load.Machine!.Runs.Count) is var made && made > most
        && loads.TrueForAll(load => load.Attempt.Attempt == 1)
            ? $"made {made} iterations of {most}"
            : null;
}
