using System.Collections.Concurrent;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Microsoft.Coyote;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>Splits the schedules of a suite into batches, and runs them on several threads.</summary>
internal static class SuiteRunner
{
    // Each batch has other settings. PCT learns from its first schedule how long the others are.
    private const int SchedulesInBatch = 25;

    /// <summary>The programs take turns.</summary>
    /// <param name="strategy">Null for the portfolio.</param>
    public static IEnumerable<Batch> Samples(
        IReadOnlyList<TestProgram> programs, int schedules, uint seed, Strategy? strategy = null)
    {
        // Even a short search gets to every program.
        schedules = Math.Max(schedules, programs.Count);
        var size = Math.Clamp(schedules / programs.Count, 1, SchedulesInBatch);
        for (var (done, batch) = (0, 0); done < schedules; done += size, batch++)
        {
            var (round, program) = Math.DivRem(batch, programs.Count);
            var chosen = strategy ?? Strategy.Portfolio[(round + program) % Strategy.Portfolio.Count];
            var configuration = chosen.Apply(Configuration.Create())
                .WithTestingIterations((uint)Math.Min(size, schedules - done))
                .WithRandomGeneratorSeed(seed + (uint)done);
            yield return new Batch(programs[program], configuration);
        }
    }

    public static IEnumerable<Batch> SamplesInCi(Suite suite) =>
        Samples(suite.Clusters, suite.SchedulesInCi, seed: 1);

    public static IEnumerable<Batch> SearchesInCi(Suite suite) =>
        suite.Searches.Select(program => Batch.Complete(program, faults: 1));

    /// <summary>A program of decisions is searched to its end, and a cluster is sampled.</summary>
    public static IEnumerable<Batch> Hunt(
        PlantedBug bug, int schedules, uint seed, Strategy? strategy = null) =>
        bug.Program is ClusterProgram
            ? Samples([bug.Program], schedules, seed, strategy)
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
