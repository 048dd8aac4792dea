using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>A worker that takes work.</summary>
/// <param name="IsPressed">Whether it is under high pressure.</param>
public readonly record struct WorkerCores(NodeId Id, int Cores, int Free, bool IsPressed = false)
{
    /// <summary>How many cores work may take that lasts until the kept ones are needed.</summary>
    public int Spare { get; init; } = int.MaxValue;

    /// <summary>Cores in use beyond its own, such as those of <c>after</c> steps.</summary>
    public int Excess { get; init; }

    /// <summary>Free cores that are kept for nobody.</summary>
    public int Unkept => Math.Clamp(Spare, 0, Free);
}

/// <summary>The cores of one worker that a workflow, or a part of it, gets.</summary>
public readonly record struct Seat(NodeId Worker, CoreNeed Need);

/// <summary>The free cores of a datacenter, worker by worker. Managers, their forecast and gates all ask this
/// type whether work fits.</summary>
/// <remarks>Work goes to the workers with the most free cores, then by name. This spreads load generators
/// over hosts, because they disturb each other's measurements. Workers under pressure come last.</remarks>
/// <param name="workers">In the order of their names.</param>
[Fingerprinted]
public sealed partial class FreeCores(IEnumerable<WorkerCores> workers)
{
    private readonly WorkerCores[] _workers = [.. workers];

    // What did not fit since cores were last given back. So a long queue needs no cut-off.
    [NotInFingerprint("follows from _workers")]
    private readonly List<(int Cores, int Workers, bool MayUseKept)> _lacking = [];
    [NotInFingerprint("follows from _workers")]
    private int? _total;

    public int Total => _total ??= _workers.Sum(worker => worker.Free);

    public IReadOnlyList<WorkerCores> Workers => _workers;

    /// <summary>What a job begins with on such workers: its first workflows, or only one of them if they
    /// never fit together.</summary>
    /// <param name="sizes">The cores of each worker, largest first.</param>
    public static IReadOnlyList<CoreNeed> BeginningOf(JobNeeds job, IEnumerable<int> sizes)
    {
        if (job.First.Count == 1) return job.First;
        var idle = new FreeCores(sizes.Take(job.First.Sum(need => need.Workers))
            .Select(size => new WorkerCores(default, size, size)));
        if (idle.Fits(job.First)) return job.First;
        // The others follow it before any waiting job.
        var first = job.First.MinBy(need => need.Workflow);
        var cores = Math.Max(idle.Total, job.First.Max(need => need.Cores * need.Workers));
        var all = job.First.Aggregate(
            Instant.Zero, (end, need) => end + (need.Length / cores * (need.Cores * need.Workers)));
        var length = Duration.Shorter(all - Instant.Zero, CapacityLimits.WaitMax);
        return [first with { Length = Duration.Longer(first.Length, length) }];
    }

    public FreeCores Copy() => new(_workers);

    /// <summary>The same workers when nothing runs on them.</summary>
    public FreeCores Idle() => new(_workers.Select(worker => worker with { Free = worker.Cores }));

    /// <summary>Takes cores for all the needs. Takes nothing and returns null if they do not fit.</summary>
    public IReadOnlyList<Seat>? TryTake(IReadOnlyList<CoreNeed> needs, bool mayUseKept = true) =>
        SeatsOf(Take(needs, mayUseKept));

    public bool Fits(IReadOnlyList<CoreNeed> needs, bool mayUseKept = true) =>
        Find(needs, mayUseKept) is not null;

    /// <summary>The cores that the needs would get; null if they do not fit. It takes nothing.</summary>
    public IReadOnlyList<Seat>? SeatsFor(IReadOnlyList<CoreNeed> needs, bool mayUseKept) =>
        SeatsOf(Find(needs, mayUseKept));

    public bool AreFree(IReadOnlyList<Seat> seats) => seats.GroupBy(seat => seat.Worker).All(on =>
        IndexOf(on.Key) is var at and >= 0 && _workers[at].Free >= on.Sum(seat => seat.Need.Cores));

    /// <summary>Takes exactly these cores. Takes nothing and returns false if some are not free.</summary>
    public bool TryTake(IReadOnlyList<Seat> seats, bool mayUseKept = true)
    {
        if (!AreFree(seats)) return false;
        foreach (var seat in seats) Change(IndexOf(seat.Worker), -seat.Need.Cores, mayUseKept);
        return true;
    }

    /// <summary>Work has ended. Returns the free cores of its worker.</summary>
    public int Give(NodeId worker, int cores)
    {
        _lacking.Clear();
        if (IndexOf(worker) is not (>= 0 and var at)) return 0;
        var before = _workers[at];
        var excess = Math.Min(cores, before.Excess);
        _workers[at] = before with { Excess = before.Excess - excess };
        Change(at, Math.Min(cores - excess, before.Cores - before.Free), mayUseKept: true);
        return _workers[at].Free;
    }

    /// <summary>Keeps these cores instead of the earlier ones.</summary>
    /// <param name="then">What is free at the time when they are needed.</param>
    public void Keep(IReadOnlyList<Seat> seats, FreeCores then)
    {
        _lacking.Clear();
        for (var at = 0; at < _workers.Length; at++)
            _workers[at] = _workers[at] with { Spare = int.MaxValue };
        foreach (var seat in seats)
        {
            var at = IndexOf(seat.Worker);
            var spare = Math.Min(_workers[at].Spare, then._workers[at].Free);
            _workers[at] = _workers[at] with { Spare = spare - seat.Need.Cores };
        }
    }

    private List<Seat>? SeatsOf(List<(int At, CoreNeed Need)>? places) =>
        places?.Select(one => new Seat(_workers[one.At].Id, one.Need)).ToList();

    private List<(int At, CoreNeed Need)>? Find(IReadOnlyList<CoreNeed> needs, bool mayUseKept)
    {
        var taken = Take(needs, mayUseKept);
        if (taken is not null) Undo(taken, mayUseKept);
        return taken;
    }

    private List<(int At, CoreNeed Need)>? Take(IReadOnlyList<CoreNeed> needs, bool mayUseKept)
    {
        if (IsLacking(needs, mayUseKept)) return null;
        // The better worker for one need may be the only one for the next. That must not make a job wait.
        return Pack(needs, mayUseKept, ranksWorkers: true)
            ?? (needs.Count > 1 && RanksAnyLast(needs) ? Pack(needs, mayUseKept, ranksWorkers: false) : null);
    }

    private bool RanksAnyLast(IReadOnlyList<CoreNeed> needs) =>
        Array.Exists(_workers, worker => worker.IsPressed) || needs.Any(need => need.Avoids.Count > 0);

    private List<(int At, CoreNeed Need)>? Pack(
        IReadOnlyList<CoreNeed> needs, bool mayUseKept, bool ranksWorkers)
    {
        var taken = new List<(int At, CoreNeed Need)>();
        foreach (var need in needs)
        {
            var best = BestFor(need, mayUseKept, ranksWorkers);
            if (best.Count < need.Workers)
            {
                if (taken.Count == 0 && need.Except.Count == 0)
                    _lacking.Add((need.Cores, need.Workers, mayUseKept));
                Undo(taken, mayUseKept);
                return null;
            }

            Invariant.Holds(best.Count == need.Workers);
            foreach (var at in best) Change(at, -need.Cores, mayUseKept);
            taken.AddRange(best.Select(at => (at, need)));
        }

        return taken;
    }

    private void Undo(List<(int At, CoreNeed Need)> taken, bool mayUseKept) =>
        taken.ForEach(one => Change(one.At, one.Need.Cores, mayUseKept));

    private bool IsLacking(IReadOnlyList<CoreNeed> needs, bool mayUseKept)
    {
        for (var i = 0; i < needs.Count; i++)
        {
            var need = needs[i];
            foreach (var (cores, count, couldUseKept) in _lacking)
                if (need.Cores >= cores && need.Workers >= count && (couldUseKept || !mayUseKept))
                    return true;
        }

        return CoreAsk.CoresOf(needs) > Total;
    }

    private List<int> BestFor(CoreNeed need, bool mayUseKept, bool ranksWorkers)
    {
        var fitting = new List<(int Doubts, bool IsPressed, int Lack, int At)>();
        for (var at = 0; at < _workers.Length; at++)
        {
            var worker = _workers[at];
            var cores = mayUseKept ? worker.Free : worker.Unkept;
            if (cores < need.Cores || need.Except.Contains(worker.Id)) continue;
            var doubts = ranksWorkers ? Doubts(need, worker.Id) : 0;
            fitting.Add((doubts, ranksWorkers && worker.IsPressed, -cores, at));
        }

        fitting.Sort();
        return [.. fitting.Take(need.Workers).Select(one => one.At)];
    }

    private static int Doubts(CoreNeed need, NodeId worker) =>
        need.Avoids.Count == 0 ? 0 : need.Avoids.Count(avoided => avoided == worker);

    // Work that may use kept cores is gone when they are needed, so it leaves the spare ones as they are.
    private void Change(int at, int cores, bool mayUseKept)
    {
        _total += cores;
        var worker = _workers[at];
        Invariant.Holds(cores >= 0 || worker.Free + cores >= 0);
        _workers[at] = worker with
        {
            Free = worker.Free + cores,
            Spare = mayUseKept ? worker.Spare : worker.Spare + cores,
        };
    }

    private int IndexOf(NodeId worker)
    {
        var (low, high) = (0, _workers.Length - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            if (_workers[middle].Id == worker) return middle;
            if (_workers[middle].Id < worker) low = middle + 1;
            else high = middle - 1;
        }

        return -1;
    }
}
