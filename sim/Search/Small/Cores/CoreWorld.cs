using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Sim.Search.Small.Cores;

/// <summary>The queue of one datacenter. <see cref="CorePlan"/> gives out the cores, and
/// <see cref="CoreTruth"/> judges that by the rules of the manual.</summary>
internal sealed class CoreWorld : SmallWorld
{
    public static readonly string[] Counted =
    [
        CoreTruth.NoCoreTwice, CoreTruth.NoIdleCores, CoreTruth.NoStarvation, TrueForecast, Backfilled,
        Overrun,
    ];

    private const string TrueForecast = "true-forecast";
    private const string Backfilled = "work passes the first in the queue";
    private const string Overrun = "work runs too long";
    private const int QueueMax = 10;

    private static readonly Duration Second = Duration.FromSeconds(1);

    private readonly int[] _sizes;
    private readonly NodeId[] _workers;
    private readonly CoreTruth _truth;
    private readonly List<Work> _queue = [];
    private readonly List<Work> _running = [];
    private KeptCores? _kept;
    private Instant _now;
    private long _submitted;

    public CoreWorld(ulong seed, Rules rules)
        : base(rules)
    {
        var rng = Rng.Stream(seed, "settings");
        _sizes = [.. Enumerable.Range(0, (int)rng.Between(1, 5)).Select(_ => rng.Pick([1, 2, 4, 4, 8]))];
        _workers = [.. _sizes.Select((_, i) => NodeId.Of($"worker-{i}"))];
        _truth = new CoreTruth(_sizes, _queue, _running, rules);
        Offer("a small job comes", 30, HasRoom, dice => Submit(1, 1, dice));
        Offer("a job comes", 20, HasRoom, dice => Submit(dice.Between(1, 4), dice.Between(1, 2), dice));
        Offer("a large job comes", 8, HasRoom, dice => Submit(dice.Pick(_sizes), dice.Between(1, 4), dice));
        Offer(
            "a waiting job is cancelled", 2, () => _queue.Count > 0, dice => Cancel(dice.Pick(_queue)));
        Offer("time passes", 30, dice => PassUntil(_now + dice.Between(Duration.Zero, Second * 6)));
        Offer("work ends early", 5, IsBusy, dice => MoveEnd(dice.Pick(_running), _now));
        Offer("work is late", 5, IsBusy, dice => Prolong(dice.Pick(_running), dice));

        bool HasRoom() => _queue.Count < QueueMax;
        bool IsBusy() => _running.Count > 0;
    }

    public override int Length => 120;

    public override string Settings => $"workers with {string.Join(", ", _sizes)} cores";

    public override Instant Now => _now;

    /// <summary>From now on all work takes its time, and no more comes. So the forecast must be exact.
    /// </summary>
    public override void Finish()
    {
        foreach (var work in _running) work.End = Instant.Later(work.PlannedEnd, _now);
        PassUntil(_now);
        var waiting = _queue.ToList();
        var expected = CoreForecast.Of(Free(), Busy(), _queue.Select(work => work.Ask), _kept, _now);
        // A forecast begins with a new plan. That can keep other cores than the last one, and start more.
        Plan();
        while (_running.Count > 0) PassUntil(_running.Min(work => work.End));
        foreach (var work in waiting)
        {
            var at = expected.GetValueOrDefault(work.Ask.Key, Instant.Never);
            Rules.Require(
                TrueForecast, work.Start == at, () => $"{work} has started at {work.Start}, and not at {at}");
        }
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(_now);
        fingerprint.Add(_submitted);
    }

    private void Submit(long cores, long workers, Rng rng)
    {
        var length = Second * rng.Between(1, rng.Pick([3, 10, 40]));
        var key = new AttemptKey(new SlotKey(new JobId(0, ++_submitted), 0, 1), 0, 0);
        _queue.Add(new Work(new CoreAsk(key, [new CoreNeed((int)cores, (int)workers) { Length = length }])));
        Rules.Trace?.Write($"    {_queue[^1]} comes\n");
        Plan();
    }

    private void Cancel(Work work)
    {
        Rules.Trace?.Write($"    {work} leaves\n");
        _queue.Remove(work);
        Plan();
    }

    private void Prolong(Work work, Rng rng)
    {
        Rules.Meet(Overrun);
        MoveEnd(work, work.End + rng.Between(Second, Second * 30));
    }

    private void MoveEnd(Work work, Instant end)
    {
        Rules.Trace?.Write($"    {work} will end at {end}\n");
        work.End = end;
        PassUntil(_now);
    }

    private void PassUntil(Instant until)
    {
        while (_running.Count > 0 && _running.Min(work => work.End) is var end && end <= until)
        {
            _now = end;
            Rules.Trace?.Write(
                $"    {end} ends: {string.Join(", ", _running.Where(one => one.End == end))}\n");
            _running.RemoveAll(work => work.End == end);
            Plan();
        }

        _now = until;
    }

    private void Plan()
    {
        var plan = CorePlan.Schedule(Free(), Busy(), _queue.Select(work => work.Ask), _kept, _now);
        _kept = plan.Kept;
        foreach (var (ask, seats) in plan.Grants)
        {
            var work = _queue.Find(one => one.Ask.Key == ask.Key)!;
            work.Begin(_now, [.. seats.Select(seat => Array.IndexOf(_workers, seat.Worker))]);
            Rules.Trace?.Write($"    {_now} {work} starts on workers {string.Join(", ", work.Workers)}\n");
            if (_truth.First is { } first && first != work) Rules.Meet(Backfilled);
            _truth.OnStart(work, _now);
        }

        _truth.OnPlanned(_now);
    }

    private FreeCores Free() =>
        new(_sizes.Select((cores, i) => new WorkerCores(_workers[i], cores, _truth.FreeOn(i, _running))));

    // Work that is late is expected to end in a moment.
    private BusyCores Busy() => new(
        from work in _running
        from worker in work.Workers
        let end = work.PlannedEnd > _now ? work.PlannedEnd : _now + Duration.FromMilliseconds(1)
        select new CoreUse(end, _workers[worker], work.Need.Cores));
}
