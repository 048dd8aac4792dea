using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Studies.Crowds;

/// <summary>A central scheduler that sees every core, knows every real run time and has no delays.</summary>
/// <remarks>It has one queue by age for all datacenters. The oldest job that cannot start gets the cores that
/// are free first. Every later job starts as soon as it does not delay that job. Work goes to the workers
/// that it fills best, in any datacenter that the job allows. No rule for that is always best, so it tries
/// three and keeps the schedule that ends first.</remarks>
public sealed class IdealScheduler
{
    // By a worker's free cores and size. Work goes to the lowest.
    private static readonly Func<int, int, int>[] Ranks =
        [(free, _) => free, (free, size) => (free * 1000) + size, (free, size) => (size * 1000) + free];

    private readonly Func<int, int, int> _rank;
    private readonly int[] _sizes;
    private readonly (string Name, int[] Workers)[] _datacenters;
    private readonly int[] _free;
    private readonly List<CrowdJob> _queue = [];
    private readonly List<CrowdTurn> _turns = [];

    // Soonest end first.
    private readonly List<(Instant End, int Worker, int Cores)> _running = [];

    private IdealScheduler(IReadOnlyList<PlanDatacenter> datacenters, Func<int, int, int> rank)
    {
        var workers = datacenters
            .SelectMany(datacenter => datacenter.WorkerCores.Select(cores => (datacenter.Name, Cores: cores)))
            .ToList();
        _rank = rank;
        _sizes = [.. workers.Select(worker => worker.Cores)];
        _free = [.. _sizes];
        _datacenters =
        [
            .. workers.Index().GroupBy(one => one.Item.Name, one => one.Index)
                .Select(group => (group.Key, group.ToArray())),
        ];
    }

    /// <summary>Runs all jobs, and returns them in the order of their starts.</summary>
    /// <param name="jobs">Oldest first. Each must fit the empty cluster.</param>
    public static IReadOnlyList<CrowdTurn> Run(
        IReadOnlyList<PlanDatacenter> datacenters, IReadOnlyList<CrowdJob> jobs) => Ranks
        .Select(rank => new IdealScheduler(datacenters, rank).Run(jobs))
        .MinBy(turns => turns.Max(turn => turn.EndedAt))!;

    private List<CrowdTurn> Run(IReadOnlyList<CrowdJob> jobs)
    {
        var coming = new Queue<CrowdJob>(jobs);
        while (coming.Count + _running.Count > 0)
        {
            var now = Instant.Sooner(
                coming.Count > 0 ? coming.Peek().SubmittedAt : Instant.Never,
                _running.Count > 0 ? _running[0].End : Instant.Never);
            while (coming.Count > 0 && coming.Peek().SubmittedAt <= now) _queue.Add(coming.Dequeue());
            Schedule(now);
        }

        return _turns;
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

    /// <summary>When the job can start, and the free cores that it does not need then.</summary>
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

        throw new ArgumentException("the job does not fit the empty cluster", nameof(job));
    }

    /// <summary>A worker for each part of each slot; null if the job does not fit.</summary>
    private List<int>? SeatsFor(CrowdJob job, int[] free)
    {
        if (free.Max() < job.Cores) return null;
        var (slots, parts) = (job.Lengths.Count, job.Lengths[0].Count);
        var places = _datacenters.Where(place => job.Only.Count == 0 || job.Only.Contains(place.Name))
            .Select(place => place.Workers.Where(worker => free[worker] >= job.Cores)
                .OrderBy(RankOf).Take(parts).ToList())
            .Where(seats => seats.Count == parts)
            .OrderBy(seats => seats.Sum(RankOf)).Take(slots).ToList();
        return places.Count == slots ? [.. places.SelectMany(seats => seats)] : null;

        int RankOf(int worker) => _rank(free[worker], _sizes[worker]);
    }
}
