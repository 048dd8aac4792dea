using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Versions;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>Runs many seeds, one world per thread.</summary>
/// <param name="jobs">Number of threads.</param>
/// <param name="twiceEvery">One seed in this many runs twice; 1 for all.</param>
public sealed class SeedRuns(IProfile profile, int jobs, int twiceEvery)
{
    private readonly Lock _lock = new();
    private readonly ITally _tally = profile.NewTally();
    private readonly List<(ulong Seed, RunFailure Failure)> _failures = [];
    private Duration _simulated = Duration.Zero;
    private long _events;
    private long _done;
    private long _next;
    private Exception? _writeError;

    /// <summary>Called for each finished seed, from any thread, but only once at a time.</summary>
    public Action<IWorldPlan, WorldResult>? OnDone { get; init; }

    /// <summary>Whether to stop at the first failure.</summary>
    public bool StopsAtFailure { get; init; }

    public SeedReport Run(ulong from, long count) => Run(index => unchecked(from + (ulong)index), count);

    public SeedReport Run(IReadOnlyList<ulong> seeds) => Run(index => seeds[(int)index], seeds.Count);

    private SeedReport Run(Func<long, ulong> seedAt, long count)
    {
        foreach (var commit in profile.Builds) CoreBuild.Named(commit);
        var started = Stopwatch.GetTimestamp();
        var threads = Enumerable.Range(0, jobs).Select(_ => new Thread(() => TryWork(seedAt, count)))
            .ToList();
        foreach (var thread in threads) thread.Start();
        foreach (var thread in threads) thread.Join();
        if (_writeError is not null) throw new IOException(_writeError.Message, _writeError);
        var failures = _failures.OrderBy(failure => failure.Seed).ToList();
        return new SeedReport(
            profile.Name, _done, _events, _simulated, Stopwatch.GetElapsedTime(started), jobs, _tally,
            failures)
        {
            MissedSubject = Subject.DescribeMissed(profile, _tally.Faults.Concat(_tally.Situations)),
        };
    }

    private void TryWork(Func<long, ulong> seedAt, long count)
    {
        try
        {
            Work(seedAt, count);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _writeError = e;
        }
    }

    private void Work(Func<long, ulong> seedAt, long count)
    {
        while (_writeError is null)
        {
            var index = Interlocked.Increment(ref _next) - 1;
            if (index >= count || (StopsAtFailure && _failures.Count > 0)) return;
            var seed = seedAt(index);
            var plan = profile.Draw(seed);
            var isTwice = twiceEvery > 0 && seed % (ulong)twiceEvery == 0;
            var result = plan.Run();
            Take(plan, isTwice ? result.ComparedWith(plan.Run()) : result, isTwice ? 2 : 1);
        }
    }

    private void Take(IWorldPlan plan, WorldResult result, int runs)
    {
        lock (_lock)
        {
            _done++;
            _events += result.Events * runs;
            _simulated += result.Simulated * runs;
            _tally.Add(result);
            if (result.Failure is { } failure) _failures.Add((plan.Seed, failure));
            OnDone?.Invoke(plan, result);
        }
    }
}

/// <summary>The results of a set of seeds.</summary>
/// <param name="Events">In all runs, including second ones.</param>
/// <param name="Took">Real time from the first seed to the last.</param>
public sealed record SeedReport(
    string Profile,
    long Seeds,
    long Events,
    Duration Simulated,
    TimeSpan Took,
    int Jobs,
    ITally Tally,
    IReadOnlyList<(ulong Seed, RunFailure Failure)> Failures)
{
    /// <summary>What the profile exists for and no seed has met, as a sentence; null if there is nothing.
    /// </summary>
    public string? MissedSubject { get; init; }

    /// <summary>Events per second in one thread.</summary>
    public double EventsPerSecond => Events / Took.TotalSeconds / Jobs;

    /// <summary>Simulated seconds per second in one thread.</summary>
    public double SpeedOfTime => Simulated.Nanoseconds / 1e9 / Took.TotalSeconds / Jobs;
}
