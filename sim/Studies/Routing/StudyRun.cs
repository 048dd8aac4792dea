using System.Collections.Concurrent;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>A policy in a scenario.</summary>
public sealed record StudyRun(
    StudyOptions Options, RoutingScenario Scenario, RoutingPolicy Policy = RoutingPolicy.Ours)
{
    private StudyModel Model => new(Options, Scenario);

    public StudyMeasures Measure(Action? onJobEnded = null) =>
        new StudyWorld(Model, Policy, () => onJobEnded?.Invoke()).Run();

    /// <summary>Measures each different run once, on all processors.</summary>
    /// <param name="progress">Gets the number of ended jobs and of all jobs, from any thread.</param>
    public static IReadOnlyDictionary<StudyRun, StudyMeasures> MeasureAll(
        IEnumerable<StudyRun> runs, Action<long, long>? progress)
    {
        var distinct = runs.Distinct().ToList();
        var (ended, all) = (0L, distinct.Sum(run => (long)run.Model.Jobs));
        progress?.Invoke(ended, all);
        var measures = new ConcurrentDictionary<StudyRun, StudyMeasures>();
        // Each run needs memory, so do not start more than can run at once.
        var atOnce = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        Parallel.ForEach(distinct, atOnce, run =>
            measures[run] = run.Measure(() => progress?.Invoke(Interlocked.Increment(ref ended), all)));
        return measures;
    }
}
