using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>The cores of one worker that a workflow, or a part of it, gets.</summary>
public readonly record struct Seat(NodeId Worker, CoreNeed Need)
{
    /// <summary>Each seat with its index in the job, where the parts of a workflow follow each other.
    /// </summary>
    public static IEnumerable<(int Workflow, Seat Seat)> NumberParts(IReadOnlyList<Seat> seats)
    {
        for (var (i, part) = (0, 0); i < seats.Count; i++)
        {
            part = i > 0 && seats[i].Need.Workflow == seats[i - 1].Need.Workflow ? part + 1 : 0;
            yield return (seats[i].Need.Workflow + part, seats[i]);
        }
    }
}

/// <summary>The free cores of a datacenter, worker by worker, now and later. Managers, their estimate and
/// gates all ask this type whether work fits.</summary>
/// <remarks>Work goes to the workers with the most free cores, then by name. This spreads load generators
/// over hosts, because they disturb each other's measurements. Workers under pressure come last.</remarks>
[Fingerprinted]
public sealed partial class FreeCores
{
    private readonly WorkerCores[] _workers;

    /// <param name="workers">In the order of their names.</param>
    public FreeCores(IEnumerable<WorkerCores> workers, Instant now = default)
    {
        (_workers, Now) = ([.. workers], now);
        foreach (var worker in _workers) Total += worker.Free;
    }

    private FreeCores(FreeCores other) =>
        (_workers, Now, Total) = ([.. other._workers], other.Now, other.Total);

    public Instant Now { get; private set; }

    /// <summary>Cores that nothing runs on, booked or not.</summary>
    [field: NotInFingerprint("follows from _workers")]
    public int Total { get; private set; }

    public IReadOnlyList<WorkerCores> Workers => _workers;

    /// <summary>Idle workers without names.</summary>
    public static FreeCores Of(IEnumerable<int> sizes) =>
        new(sizes.Select(size => new WorkerCores(default, size)));

    public FreeCores Copy() => new(this);

    /// <summary>A copy for questions about a later moment.</summary>
    public FreeCores CopyAt(Instant now) => new(this) { Now = now };

    internal void PassUntil(Instant now) => Now = now;

    public WorkerCores? FindWorker(NodeId worker) => IndexOf(worker) is >= 0 and var at ? _workers[at] : null;

    /// <summary>Ignores a worker that takes no work.</summary>
    public void Add(NodeId worker, CoreUse use)
    {
        if (IndexOf(worker) is >= 0 and var at) Replace(at, _workers[at].With(use));
    }

    /// <inheritdoc cref="Add"/>
    public void Remove(NodeId worker, CoreUse use)
    {
        if (IndexOf(worker) is >= 0 and var at) Replace(at, _workers[at].Without(use));
    }

    /// <summary>Whether all the needs could start now.</summary>
    public bool Fits(IReadOnlyList<CoreNeed> needs) => Fits(needs, Rank.New);

    /// <inheritdoc cref="Fits(IReadOnlyList{CoreNeed})"/>
    public bool Fits(IReadOnlyList<CoreNeed> needs, Rank rank)
    {
        if (needs is not [var need]) return Place(needs, Now, rank) is not null;
        var lacking = need.Workers;
        for (var at = 0; at < _workers.Length && lacking > 0 && Total >= need.Cores; at++)
            if (CountRoom(_workers[at], need, Now, rank) >= need.Cores) lacking--;
        return lacking == 0;
    }

    /// <summary>Starts all the needs now, or none of them.</summary>
    public bool TryTake(IReadOnlyList<CoreNeed> needs, Rank rank)
    {
        var places = Place(needs, Now, rank);
        foreach (var (at, need) in places ?? [])
            Replace(at, _workers[at].With(new CoreUse(need.Cores, Now + need.Length)));
        return places is not null;
    }

    /// <summary>The cores that the needs would get at that time; null if they do not fit.</summary>
    public IReadOnlyList<Seat>? FindSeats(IReadOnlyList<CoreNeed> needs, Instant at, Rank rank) =>
        Place(needs, at, rank)?.Select(one => new Seat(_workers[one.At].Id, one.Need)).ToList();

    /// <summary>The first time from then on at which the needs fit; null if they never do.</summary>
    public (Instant At, IReadOnlyList<Seat> Seats)? FindFirst(
        IReadOnlyList<CoreNeed> needs, Instant at, Rank rank)
    {
        while (at != Instant.Never)
        {
            if (FindSeats(needs, at, rank) is { } seats) return (at, seats);
            var from = at;
            foreach (var need in needs) at = Instant.Later(at, FindStart(need, from, rank));
            // Each of them fits alone.
            if (at == from) at = _workers.Min(worker => worker.FindEndAfter(from, Now));
        }

        return null;
    }

    /// <summary>Whether nothing runs on these cores.</summary>
    public bool AreFree(IReadOnlyList<Seat> seats) => seats.GroupBy(seat => seat.Worker)
        .All(on => FindWorker(on.Key)?.Free >= on.Sum(seat => seat.Need.Cores));

    private int CountRoom(WorkerCores worker, in CoreNeed need, Instant at, Rank rank)
    {
        if ((at == Now ? worker.Free : worker.Cores) < need.Cores) return 0;
        if (need.Except.Count > 0 && need.Except.Contains(worker.Id)) return 0;
        return worker.CountRoom(at, at + need.Length, rank, Now);
    }

    /// <summary>Before that time, too few workers have had room for the need.</summary>
    private Instant FindStart(CoreNeed need, Instant from, Rank rank)
    {
        var starts = new List<Instant>(_workers.Length);
        foreach (var worker in _workers)
            if (!need.Except.Contains(worker.Id)) starts.Add(worker.FindStart(need, from, rank, Now));
        if (starts.Count < need.Workers) return Instant.Never;
        return need.Workers == 1 ? starts.Min() : starts.Order().ElementAt(need.Workers - 1);
    }

    private List<(int At, CoreNeed Need)>? Place(IReadOnlyList<CoreNeed> needs, Instant at, Rank rank)
    {
        if (at == Now && CoreNeed.CountCores(needs) > Total) return null;
        // The better worker for one need may be the only one for the next. That must not make a job wait.
        return Pack(needs, at, rank, ranksWorkers: true)
            ?? (needs.Count > 1 ? Pack(needs, at, rank, ranksWorkers: false) : null);
    }

    private List<(int At, CoreNeed Need)>? Pack(
        IReadOnlyList<CoreNeed> needs, Instant at, Rank rank, bool ranksWorkers)
    {
        var left = needs.Count == 1 ? this : Copy();
        var places = new List<(int At, CoreNeed Need)>();
        foreach (var need in needs)
        {
            var best = left.ChooseWorkers(need, at, rank, ranksWorkers);
            if (best.Count < need.Workers) return null;
            var use = new CoreUse(need.Cores, at + need.Length) { From = at, Rank = Rank.Placing };
            foreach (var (_, worker) in best)
            {
                places.Add((worker, need));
                if (left != this) left.Replace(worker, left._workers[worker].With(use));
            }
        }

        return places;
    }

    private List<(Cost Cost, int At)> ChooseWorkers(
        in CoreNeed need, Instant at, Rank rank, bool ranksWorkers)
    {
        var best = new List<(Cost Cost, int At)>();
        for (var i = 0; i < _workers.Length; i++)
        {
            var room = CountRoom(_workers[i], need, at, rank);
            if (room < need.Cores) continue;
            var cost = ranksWorkers ? CostOn(_workers[i], need, room, at, rank) : new(0, false, 0, 0, -room);
            var place = best.Count;
            while (place > 0 && cost.IsBelow(best[place - 1].Cost)) place--;
            if (place == need.Workers) continue;
            if (best.Count == need.Workers) best.RemoveAt(best.Count - 1);
            best.Insert(place, (cost, i));
        }

        return best;
    }

    private Cost CostOn(WorkerCores worker, in CoreNeed need, int room, Instant at, Rank rank)
    {
        var (id, end) = (worker.Id, at + need.Length);
        var displaces = rank != Rank.New && worker.CountRoom(at, end, Rank.New, Now) < need.Cores;
        var freedLater = at == Now ? 0 : room - worker.CountRoom(Now, end, rank, Now);
        return new Cost(
            need.Avoids.Count == 0 ? 0 : CountOf(need.Avoids, id), worker.IsPressed,
            !displaces ? 0 : need.Booked.Contains(id) ? 1 : 2, Math.Max(0, need.Cores - freedLater), -room);

        static int CountOf(IEnumerable<NodeId> workers, NodeId id) => workers.Count(one => one == id);
    }

    private void Replace(int at, WorkerCores worker) =>
        (Total, _workers[at]) = (Total + worker.Free - _workers[at].Free, worker);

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

    /// <summary>What speaks against a worker, the weightiest first.</summary>
    /// <param name="Displaces">Above 0 if later jobs have booked the cores.</param>
    /// <param name="Blocks">Cores that could take long work now, and no longer could.</param>
    private readonly record struct Cost(int Doubts, bool IsPressed, int Displaces, int Blocks, int Lack)
    {
        public bool IsBelow(in Cost other) =>
            Doubts != other.Doubts ? Doubts < other.Doubts
            : IsPressed != other.IsPressed ? other.IsPressed
            : Displaces != other.Displaces ? Displaces < other.Displaces
            : Blocks != other.Blocks ? Blocks < other.Blocks
            : Lack < other.Lack;
    }
}
