using System.Collections.Concurrent;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Microsoft.Coyote;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>Splits the schedules of a suite into batches, and runs them on several threads.</summary>
internal static class SuiteRunner
{
    // A batch has one aim. That needs many schedules to get to every kind of event.
    private const int SchedulesInBatchMax = 250;

    /// <param name="strategy">Null for Coyote's portfolio.</param>
    public static IEnumerable<Batch> Samples(
        DrawnProgram program, int schedules, uint seed, Strategy? strategy = null)
    {
        for (var done = 0; done < schedules; done += SchedulesInBatchMax)
        {
            var configuration = (strategy ?? Strategy.Portfolio).Apply(Configuration.Create())
                .WithTestingIterations((uint)Math.Min(SchedulesInBatchMax, schedules - done))
                .WithRandomGeneratorSeed(seed + (uint)done);
            yield return new Batch(program, configuration);
        }
    }

    public static IEnumerable<Batch> SamplesInCi(Suite suite) =>
        Samples(suite.Clusters, suite.SchedulesInCi, seed: 1);

    public static IEnumerable<Batch> SearchesInCi(Suite suite) =>
        suite.Searches.Select(program => Batch.Complete(program, faults: 1));

    /// <summary>A program of decisions is searched to its end, and a cluster is sampled.</summary>
    public static IEnumerable<Batch> Hunt(
        PlantedBug bug, int schedules, uint seed, Strategy? strategy = null) =>
        bug.Program is DrawnProgram drawn
            ? Samples(drawn, schedules, seed, strategy)
            : [Batch.Complete(bug.Program, faults: 1)];

    /// <summary>The results are those of one thread: they end with the first batch that breaks a
    /// rule.</summary>
    /// <param name="covers">Whether Coyote notes the states and events that actors and monitors
    /// reach.</param>
    public static List<Explored> RunEach(IEnumerable<Batch> batches, int jobs, bool covers = false)
    {
        var results = new ConcurrentDictionary<long, Explored>();
        var ended = Parallel.ForEach(
            Partitioner.Create(batches, EnumerablePartitionerOptions.NoBuffering),
            new ParallelOptions { MaxDegreeOfParallelism = jobs },
            (batch, loop, index) =>
            {
                batch.Configuration.WithActivityCoverageReported(covers);
                if ((results[index] = batch.Run()).Failure is not null) loop.Break();
            });
        var last = (int)(ended.LowestBreakIteration ?? results.Count - 1);
        return [.. Enumerable.Range(0, last + 1).Select(index => results[index])];
    }

    public static Explored Run(IEnumerable<Batch> batches, int jobs) => Explored.Sum(RunEach(batches, jobs));
}
