using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Cores;

/// <summary>The queue of one datacenter. <see cref="CorePlan"/> gives out the cores, and
/// <see cref="CoreTruth"/> judges that by the rules of the manual.</summary>
internal sealed class CoreWorld : SmallWorld
{
    public static readonly string[] Counted =
    [
        CoreTruth.NoCoreTwice, CoreTruth.NoIdleCores, CoreTruth.NoStarvation, CoreTruth.KeepsTurn,
        TrueForecast, OneEstimate, Backfilled, Overrun,
    ];

    private const string TrueForecast = "true-forecast";
    private const string OneEstimate = "one-estimate";
    private const string Backfilled = "work passes the first in the queue";
    private const string Overrun = "work runs too long";
    private const int QueueMax = 10;

    private static readonly Duration Second = Duration.FromSeconds(1);

    private readonly int[] _sizes;
    private readonly NodeId[] _workers;
    private readonly bool _hasStages;
    private readonly CoreTruth _truth;
    private readonly CorePlan _plan = new((_, need) => need);
    private readonly List<Work> _queue = [];
    private readonly List<Work> _started = [];
    private readonly List<Part> _ended = [];
    private readonly Rng _last;
    private Instant _now;
    private long _submitted;

    public CoreWorld(ulong seed, Rules rules)
        : base(rules)
    {
        var rng = Rng.Stream(seed, "settings");
        _sizes = [.. Enumerable.Range(0, (int)rng.Between(1, 5)).Select(_ => rng.Pick([1, 2, 4, 4, 8]))];
        _workers = [.. _sizes.Select((_, i) => NodeId.Of($"worker-{i}"))];
        (_hasStages, _last) = (rng.Chance(2, 3), Rng.Stream(seed, "the last job"));
        _truth = new CoreTruth(_sizes, _queue, _started, rules);
        var idle = _sizes.Select((cores, i) => new WorkerCores(_workers[i], cores));
        Step(new PlanInput.WorkersChanged([.. idle]));
        Offer("a small job comes", 30, HasRoom, dice => Submit(Draw(1, 1, dice)));
        Offer("a job comes", 20, HasRoom, dice => Submit(Draw(dice.Between(1, 4), dice.Between(1, 2), dice)));
        Offer("a large job comes", 8, HasRoom, dice => Submit(DrawLarge(dice)));
        Offer("a waiting job is cancelled", 2, () => _queue.Count > 0, dice => Cancel(dice.Pick(_queue)));
        Offer("time passes", 30, dice => PassUntil(_now + dice.Between(Duration.Zero, Second * 6)));
        Offer("work ends early", 5, IsBusy, dice => MoveEnd(dice.Pick(Running), _now));
        Offer("work is late", 5, IsBusy, dice => Prolong(dice.Pick(Running), dice));

        bool HasRoom() => _queue.Count < QueueMax;
        bool IsBusy() => Running.Count > 0;
        Work DrawLarge(Rng dice) => Draw(dice.Pick(_sizes), dice.Between(1, 4), dice);
    }

    public override int Length => 120;

    public override string Settings => $"workers with {string.Join(", ", _sizes)} cores";

    public override Instant Now => _now;

    private List<Part> Running => [.. _truth.RunningAt(_now)];

    /// <summary>From now on all work takes its time, and only one more job comes. So the forecast must be
    /// exact, and a gate must tell that job its true wait.</summary>
    public override void Finish()
    {
        foreach (var part in Running.Where(part => part.End != part.PlannedEnd))
        {
            _truth.OnSurprise(part.Job, isLate: false);
            part.End = Instant.Later(part.PlannedEnd, _now);
        }

        Plan();
        var last =
            new Work(++_submitted, [DrawStage(_last.Between(1, 4), _last.Between(1, 2), default, _last)]);
        var (told, askedAt) = (AskGate(last), _now);
        Submit(last);
        var waiting = _queue.ToList();
        var expected =
            ExecutionTimeEstimator.Play(_plan, [.. _plan.Queue.InOrder], isForNewJobs: false, _now);
        // A forecast begins with a new plan. That can book other cores than the last one, and start more.
        Step(new PlanInput.RanAsPlanned());
        Plan();
        while (FindNextChange() is var next && next != Instant.Never) PassUntil(next);
        foreach (var work in waiting)
        {
            var (start, at) = (work.First.Start, expected.Starts.GetValueOrDefault(work.Key, Instant.Never));
            Rules.Require(TrueForecast, start == at, () => $"{work} has started at {start}, and not at {at}");
        }

        JudgeGate(told, last, askedAt, waiting.Count(work => work != last));
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(_now);
        fingerprint.Add(_submitted);
    }

    private static Stage DrawStage(long cores, long workers, Duration pause, Rng rng) =>
        new((int)cores, (int)workers, Second * rng.Between(1, rng.Pick([3, 10, 40])), pause);

    private Work Draw(long cores, long workers, Rng rng)
    {
        List<Stage> stages = [DrawStage(cores, workers, default, rng)];
        while (_hasStages && rng.Chance(1, 4))
        {
            var size = rng.Between(1, rng.Pick(_sizes));
            var spread = rng.Between(1, _sizes.Count(worker => worker >= size));
            stages.Add(DrawStage(size, spread, Second * rng.Pick([0, 0, 0, 5]), rng));
        }

        return new Work(++_submitted, stages);
    }

    /// <summary>What a gate makes of a heartbeat that is sent now.</summary>
    private CoreEstimate? AskGate(Work job)
    {
        var room = _plan.DescribeRoom(_now);
        var forecast = ExecutionTimeEstimator.Play(_plan, [.. _plan.Queue.InOrder], isForNewJobs: true, _now);
        var work = _plan.Queue.Work.ToHeartbeat(_plan.CountActiveSeconds(_now), default);
        var report = new ManagerCapacity(
            default, default, 0, 0, 0, _sizes.Sum(), room.Free.Total, forecast.AddSteps(work, room, _now))
        {
            Room = room,
            Sizes = CoresByWorker.Of(_sizes),
        };
        return report.Estimate(job.Needs, debited: 0, age: Duration.Zero);
    }

    private void JudgeGate(CoreEstimate? told, Work job, Instant askedAt, int waitingBefore)
    {
        Duration? wait = job.First.Start == Instant.Never ? null : job.First.Start - askedAt;
        var blur = (wait / 20) + Second;
        // A step tells only when the first of its booked cores are needed, so a gate can miss a gap.
        var mayMissGap = (_hasStages || waitingBefore > 1) && told?.Start > wait;
        // The job's own booking can turn later workflows of others to other workers.
        var soonest = _hasStages ? wait - blur : wait;
        var isRight = told is not { } estimate
            ? wait is null
            : estimate.Start <= wait + blur && (estimate.IsAtLeast || estimate.Start >= soonest);
        Rules.Require(
            OneEstimate, isRight || mayMissGap, () => $"a gate tells {job} of {told}; it waits for {wait}");
    }

    private void Submit(Work work)
    {
        _queue.Add(work);
        Step(new PlanInput.Queued(new CoreAsk(work.Key, default, work.Needs, work.Needs.First)));
        Rules.Trace?.Write($"    {work} comes\n");
        Plan();
    }

    private void Cancel(Work work)
    {
        Rules.Trace?.Write($"    {work} leaves\n");
        _queue.Remove(work);
        Step(new PlanInput.Left(work.Key));
        Plan();
    }

    private void Prolong(Part part, Rng rng)
    {
        Rules.Meet(Overrun);
        MoveEnd(part, part.End + rng.Between(Second / 10, rng.Pick([Second, Second * 30])));
    }

    private void MoveEnd(Part part, Instant end)
    {
        Rules.Trace?.Write($"    {part} will end at {end}\n");
        _truth.OnSurprise(part.Job, isLate: end > part.End);
        part.End = end;
        if (end == _now) Plan();
    }

    /// <summary>When work ends, or a pause does.</summary>
    private Instant FindNextChange() => Running.Select(part => part.End)
        .Concat(_started.Where(work => work.Next is not null).Select(work => work.GetReadyAt(work.Next!)))
        .Where(at => at > _now).DefaultIfEmpty(Instant.Never).Min();

    private void PassUntil(Instant until)
    {
        while (FindNextChange() is var next && next <= until)
        {
            _now = next;
            Plan();
        }

        _now = until;
    }

    private void Plan()
    {
        // As a manager does, it tells the plan only of what has changed.
        var overdue = _plan.ListOverdue(_now);
        foreach (var work in _started.FindAll(one => overdue.Contains(one.Key) || HasJustEnded(one)))
            Update(work);
        _ended.AddRange(
            _started.SelectMany(work => work.Parts).Where(part => part.End <= _now).Except(_ended));
        foreach (var (slot, seats) in Step(new PlanInput.Tick()))
        {
            var work = _queue.Concat(_started).First(one => one.Key == slot);
            List<int> workers = [.. seats.Select(seat => Array.IndexOf(_workers, seat.Worker))];
            Rules.Trace?.Write(
                $"    {_now} {work} starts {work.Next} on workers {string.Join(", ", workers)}\n");
            if (_queue.Contains(work) && _truth.First != work) Rules.Meet(Backfilled);
            _truth.OnStart(work, work.Next!, workers, _now);
        }

        _truth.OnPlanned(_now);
    }

    private bool HasJustEnded(Work work) =>
        work.Parts.Any(part => part.End <= _now && !_ended.Contains(part));

    /// <summary>Work that is late is expected to end in a moment.</summary>
    private void Update(Work work)
    {
        var running =
            from one in work.Parts.Index()
            where one.Item.End > _now
            let end = Instant.Later(one.Item.PlannedEnd, _now + CoreNeed.LengthMin)
            select new RunningWork(one.Index, _workers[one.Item.Worker], new CoreUse(one.Item.Cores, end));
        var isPausing = !running.Any();
        var later =
            from stage in work.Stages.Index()
            where stage.Item.Parts.Count == 0
            let ready = isPausing && stage.Item == work.Next ? work.GetReadyAt(stage.Item) : (Instant?)null
            select new LaterWork([work.Needs.Whole[stage.Index]], ready ?? default, ready <= _now);
        if (!isPausing || later.Any())
            Step(new PlanInput.WorkChanged(work.Key, work.Needs, [.. running], [.. later]));
        else if (_started.Remove(work))
            Step(new PlanInput.Left(work.Key));
    }

    private IReadOnlyList<PlanEffect> Step(PlanInput input)
    {
        var effects = new Outbox<PlanEffect>();
        _plan.Step(input, _now, effects);
        _plan.CheckInvariants();
        return effects.Effects;
    }
}
