using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Plans;

namespace Hyperscale.Det.Sim.Crowds;

/// <summary>A central scheduler that sees every core, knows every real run time and has no delays.</summary>
/// <remarks>It has one queue by age for all datacenters. The oldest job that cannot start gets the cores that
/// are free first. Every later job starts as soon as it does not delay that job. Work goes to the workers
/// that it fills best, in any datacenter that the job allows.</remarks>
public sealed class IdealScheduler
{
    private readonly (string Name, int[] Workers)[] _datacenters;
    private readonly int[] _free;
    private readonly List<CrowdJob> _queue = [];
    private readonly List<CrowdTurn> _turns = [];

    // Soonest end first.
    private readonly List<(Instant End, int Worker, int Cores)> _running = [];

    private IdealScheduler(IReadOnlyList<PlanDatacenter> datacenters)
    {
        var workers = datacenters
            .SelectMany(datacenter => datacenter.WorkerCores.Select(cores => (datacenter.Name, Cores: cores)))
            .ToList();
        _free = [.. workers.Select(worker => worker.Cores)];
        _datacenters =
        [
            .. workers.Index().GroupBy(one => one.Item.Name, one => one.Index)
                .Select(group => (group.Key, group.ToArray())),
        ];
    }

    /// <summary>Runs all jobs, and returns them in the order of their starts.</summary>
    /// <param name="jobs">Oldest first. Each must fit the empty cluster.</param>
    public static IReadOnlyList<CrowdTurn> Run(
        IReadOnlyList<PlanDatacenter> datacenters, IReadOnlyList<CrowdJob> jobs)
    {
        var ideal = new IdealScheduler(datacenters);
        var coming = new Queue<CrowdJob>(jobs);
        while (coming.Count + ideal._running.Count > 0)
        {
            var now = Instant.Sooner(
                coming.Count > 0 ? coming.Peek().SubmittedAt : Instant.Never,
                ideal._running.Count > 0 ? ideal._running[0].End : Instant.Never);
            while (coming.Count > 0 && coming.Peek().SubmittedAt <= now) ideal._queue.Add(coming.Dequeue());
            ideal.Schedule(now);
        }

        return ideal._turns;
    }

    private void Schedule(Instant now)
    {
        foreach (var (_, worker, cores) in _running.Where(part => part.End <= now)) _free[worker] += cores;
        _running.RemoveAll(part => part.End <= now);
        // Work that runs beyond this time gets only the cores that the oldest waiting job leaves then.
        var (neededAt, spare) = (Instant.Never, _free);
        var waiting = new List<CrowdJob>();
        foreach (var job in _queue)
        {
            var isShort = now + job.Length <= neededAt;
            if (SeatsFor(job, isShort ? _free : spare) is not { } seats)
            {
                if (waiting.Count == 0) (neededAt, spare) = Keep(job);
                waiting.Add(job);
                continue;
            }

            Start(job, seats, now);
            if (waiting.Count == 0) continue;
            foreach (var worker in seats)
                spare[worker] = Math.Min(_free[worker], spare[worker] - (isShort ? 0 : job.Cores));
        }

        _queue.Clear();
        _queue.AddRange(waiting);
    }

    private void Start(CrowdJob job, List<int> seats, Instant now)
    {
        foreach (var (worker, length) in seats.Zip(job.Lengths.SelectMany(parts => parts)))
        {
            _free[worker] -= job.Cores;
            Invariant.Holds(_free[worker] >= 0);
            _running.Add((now + length, worker, job.Cores));
        }

        _running.Sort();
        _turns.Add(new CrowdTurn(job, now, now + job.Length));
    }

    /// <summary>When the job can start, and how many of today's free cores it does not need then.</summary>
    private (Instant At, int[] Spare) Keep(CrowdJob job)
    {
        int[] free = [.. _free];
        foreach (var (end, worker, cores) in _running)
        {
            free[worker] += cores;
            if (SeatsFor(job, free) is not { } seats) continue;
            foreach (var seat in seats) free[seat] -= job.Cores;
            return (end, [.. free.Zip(_free, Math.Min)]);
        }

        throw new ArgumentException($"a job of {job.Cores} cores does not fit the empty cluster", nameof(job));
    }

    /// <summary>A worker for each part of each slot; null if the job does not fit.</summary>
    private List<int>? SeatsFor(CrowdJob job, int[] free)
    {
        if (free.Max() < job.Cores) return null;
        var (slots, parts) = (job.Lengths.Count, job.Lengths[0].Count);
        var places = _datacenters.Where(place => job.Only.Count == 0 || job.Only.Contains(place.Name))
            .Select(place => place.Workers.Where(worker => free[worker] >= job.Cores)
                .OrderBy(worker => free[worker]).Take(parts).ToList())
            .Where(seats => seats.Count == parts)
            .OrderBy(seats => seats.Sum(worker => free[worker])).Take(slots).ToList();
        return places.Count == slots ? [.. places.SelectMany(seats => seats)] : null;
    }
}
