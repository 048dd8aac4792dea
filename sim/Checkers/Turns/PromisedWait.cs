using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>Unless a fault hits it, a waiting job starts at about the time that its user was told,
/// unless something happened that its datacenter could not know.</summary>
/// <remarks>Judges jobs with one datacenter, by the times in their status. The answer to a submission tells
/// the same time as text.</remarks>
public sealed class PromisedWait() : TurnChecker("promised-wait")
{
    private static readonly Duration Slack = Duration.FromSeconds(3);

    // What each job before it on the same cores adds: round trips to its gate, and a small overrun.
    private static readonly Duration Handover = Duration.FromMilliseconds(700);

    // How old the manager's estimate in a status may be.
    private static readonly Duration EstimateAge = Duration.FromSeconds(7);

    // Time for a reservation to reach its manager, and for cores to be used once they are held.
    private static readonly Duration UnderWay = Duration.FromSeconds(1);

    private readonly SortedMap<SlotKey, List<Promise>> _promises = [];
    private readonly SortedMap<string, List<SlotStay>> _stays = [];
    private readonly SortedMap<SlotKey, Instant> _cancelledAt = [];

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        base.OnEffect(host, effect);
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.SlotEnded { State: SlotState.Cancelled } end })
            _cancelledAt.TryAdd(end.Slot, World.Now);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        base.OnAnswer(host, request, response, askedAt);
        if (response is not ClientResponse.Status { Job: { Slots: [var slot] } status }) return;
        if (slot.Wait is not { For: WaitReason.Cores, Until: { } until } || World.Now < Formed) return;
        if (StayOf(status.Id, 0) is not { IsWaiting: true } stay) return;
        if (stay.Datacenter != slot.Datacenter) return;
        _promises.TryAdd(stay.Key, []);
        var at = World.Now + (until - TrueClock.WallAt(World.Now));
        _promises[stay.Key].Add(new Promise(stay, World.Now, Instant.Later(at, World.Now)));
    }

    // Only the end of the run shows when the jobs started that a job has passed.
    public override void OnEnd()
    {
        foreach (var promise in _promises.Values.SelectMany(promises => promises))
            if (promise.Slot.IsStarted) Judge(promise);
    }

    private protected override void OnArrived(SlotStay stay)
    {
        _stays.TryAdd(stay.Datacenter, []);
        _stays[stay.Datacenter].Add(stay);
    }

    private void Judge(Promise promise)
    {
        var (slot, start) = (promise.Slot, promise.Slot.LeftAt);
        Judged++;
        var isLate = start > promise.At;
        var error = isLate ? start - promise.At : promise.At - start;
        var from = Instant.Later(slot.ArrivedAt, promise.ToldAt + (Duration.Zero - EstimateAge));
        var others = _stays[slot.Datacenter]
            .Where(one => one != slot && one.ArrivedAt <= start && one.LeftAt + UnderWay >= from).ToList();
        var processes = ProcessesIn(slot.Datacenter)
            .Where(one => one.StartedAt < start && one.EndedAt >= from).ToList();
        var since = others.Append(slot).Select(one => one.Job.SeenAt)
            .Concat(processes.Select(one => FirstAsked(one.Attempt.Slot.Job))).Min();
        var scope = Scope.WayTo(slot.Datacenter);
        if (IsDisturbed(slot.Job.Id, Harm.Workloads | Harm.Clocks, since, scope, until: start)) return;
        if (error <= Slack) return;

        var older = others.Where(one => one.Job.Submitted <= slot.Job.Submitted).ToList();
        // A manager plans only for so many jobs, and estimates the rest roughly.
        if (older.Count >= World.Plan.Options.Manager.ForecastMax) return;
        // Younger jobs never delay the first in the queue.
        if ((older.Count == 0 ? [] : others).Exists(one => IsSurprise(one, slot, from))) return;
        if (processes.Exists(one => IsSurprise(one, from))) return;
        if (!isLate && processes.Exists(one => one.EndedAt <= start && LeftGap(one, start))) return;
        if (!isLate && _stays[slot.Datacenter].Exists(one => WasCutShort(one, from, start))) return;
        if (!isLate && ProcessesIn(slot.Datacenter).Exists(one => MayHaveCaughtGap(slot, one))) return;
        var hasPassed = !isLate && older.Exists(one => one.LeftAt > start);
        if (hasPassed && processes.Exists(one => HasSuccessorAfter(one, start))) return;
        if (error <= Slack + Drift(processes.Where(one => one.StartedAt + UnderWay >= from))) return;
        Require(older.Exists(one => isLate ? MayHaveMissedGap(promise, one) : MayHaveCaughtGap(slot, one)),
            $"{slot.Job} was told at {promise.ToldAt} that it gets cores in {slot.Datacenter} at "
            + $"{promise.At}; it started {error} {(isLate ? "later" : "earlier")}, although "
            + $"nothing unforeseen happened");
    }

    /// <summary>Whether another slot changed the plan after the estimate: it came, it left without a start,
    /// or it waited for other datacenters.</summary>
    private static bool IsSurprise(SlotStay other, SlotStay slot, Instant from)
    {
        var isGone = other.LeftAt <= slot.LeftAt;
        if (!isGone && other.Job.Submitted > slot.Job.Submitted) return false;
        return other.ArrivedAt + UnderWay >= from || (isGone && !other.IsStarted)
            || other.Job.HasSeveralSlots;
    }

    /// <summary>Whether a started slot was cancelled in this time. Its other workflows never run.</summary>
    private bool WasCutShort(SlotStay stay, Instant from, Instant until) =>
        stay.IsStarted && _cancelledAt.TryGetValue(stay.Key, out var at) && at >= from && at <= until;

    /// <summary>Whether a process was stopped early, or took cores as a later workflow of its slot.</summary>
    private bool IsSurprise(SimProcess process, Instant from) =>
        process.IsStopped || (process.StartedAt + UnderWay >= from && !BeginsSlot(process));

    /// <summary>Whether the plan gave the cores of a process to a later workflow of its slot, which then
    /// waited for another workflow or for more cores.</summary>
    private bool LeftGap(SimProcess process, Instant start) => StayOf(process) is { } stay
        && stay.Job.Spec.Workflows.Index().Any(next =>
            next.Item.Pause is null && next.Item.DependsOn.Contains(process.Attempt.Workflow)
            && !ProcessesIn(stay.Datacenter).Exists(one =>
                (one.Attempt.Slot, one.Attempt.Workflow) == (process.Attempt.Slot, next.Index)
                && one.StartedAt <= Instant.Sooner(start, process.EndedAt + UnderWay)));

    /// <summary>Whether a later workflow of its slot was still to come. The plan can only guess whose cores
    /// it takes.</summary>
    private bool HasSuccessorAfter(SimProcess process, Instant at) =>
        World.Processes.Of(process.Attempt.Slot.Job, process.Host.Place.Datacenter)
            .Any(next => next.StartedAt > at && next.Workflow.DependsOn.Contains(process.Attempt.Workflow));

    /// <summary>How far real times may be from planned ones after these starts. A small delay decides whether
    /// a job fits into a gap, so with several starts the order can change too.</summary>
    private static Duration Drift(IEnumerable<SimProcess> started)
    {
        var slots = started.GroupBy(one => one.Attempt.Slot).Select(one => one.First()).ToList();
        if (slots.Count <= 1) return Handover * slots.Count;
        var chain = started.CountBy(one => one.Host).Max(worker => worker.Value);
        return (Handover * chain) + slots.Max(one => one.Workflow.Duration);
    }

    /// <summary>Whether the plan may have let the job pass an older one, in a gap that was then too
    /// short.</summary>
    private bool MayHaveMissedGap(Promise promise, SlotStay older) =>
        older.LeftAt > promise.At && !CouldReplace(older.Job, promise.Slot);

    /// <summary>Whether the job passed an older one in a gap so short that the plan may not have had
    /// it.</summary>
    private static bool MayHaveCaughtGap(SlotStay slot, SlotStay older) =>
        older.LeftAt > slot.LeftAt && older.LeftAt < slot.LeftAt + slot.Job.Length + Slack;

    /// <summary>The same for a workflow that waited although its job had started.</summary>
    private bool MayHaveCaughtGap(SlotStay slot, SimProcess waiting) =>
        StayOf(waiting)?.LeftAt < slot.ArrivedAt && waiting.Workflow.DependsOn.Count == 0
        && waiting.StartedAt > slot.LeftAt && waiting.StartedAt < slot.LeftAt + slot.Job.Length + Slack;

    private sealed record Promise(SlotStay Slot, Instant ToldAt, Instant At);
}
