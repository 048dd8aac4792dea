using System.Collections.Concurrent;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>Splits the schedules of a suite into batches, and runs them on several threads.</summary>
internal static class SuiteRunner
{
    private const int SchedulesInBatch = 25;

    private const int FaultsInCluster = 5;

    private const int FaultsInPart = 24;

    /// <summary>The suite's worlds take turns. A bug is planted only in clusters.</summary>
    /// <param name="strategy">Null for the portfolio.</param>
    public static IEnumerable<Batch> BatchesOf(
        Suite suite, int schedules, uint seed, Strategy? strategy = null, PlantedBug? bug = null)
    {
        List<(SmallProfile Worlds, int Faults)> kinds =
        [
            .. suite.Clusters.Select(cluster => (cluster.Worlds(bug), FaultsInCluster)),
            .. SmallProfile.All.Where(part => bug is null && suite.Parts.Contains(part.Name))
                .Select(part => (part, FaultsInPart)),
        ];
        // Even a short search gets to every world.
        var size = Math.Clamp(schedules / kinds.Count, 1, SchedulesInBatch);
        for (var (done, batch) = (0, 0); done < schedules; done += size, batch++)
        {
            var ((worlds, faults), round) = (kinds[batch % kinds.Count], batch / kinds.Count);
            yield return new Batch(
                worlds, strategy ?? Strategy.Portfolio[round % Strategy.Portfolio.Count], seed + (uint)done,
                Math.Min(size, schedules - done), faults);
        }
    }

    public static IEnumerable<Batch> BatchesInCi(Suite suite) =>
        BatchesOf(suite, suite.SchedulesInCi, seed: 1);

    /// <summary>All schedules of the suite's smallest cluster with up to so many faults.</summary>
    public static Batch Complete(Suite suite, int faults, uint seed, PlantedBug? bug = null) =>
        new(suite.Smallest.Worlds(bug), Strategy.DepthFirst, seed, int.MaxValue, faults);

    /// <summary>The result is that of one thread: it ends with the first batch that breaks a rule.</summary>
    public static Explored Run(IEnumerable<Batch> batches, int jobs)
    {
        var results = new ConcurrentDictionary<long, Explored>();
        Parallel.ForEach(
            Partitioner.Create(batches, EnumerablePartitionerOptions.NoBuffering),
            new ParallelOptions { MaxDegreeOfParallelism = jobs },
            (batch, loop, index) =>
            {
                if ((results[index] = batch.Run()).Failure is not null) loop.Break();
            });
        var all = new Explored();
        foreach (var (_, result) in results.OrderBy(one => one.Key)) all.Add(result);
        return all;
    }
}
