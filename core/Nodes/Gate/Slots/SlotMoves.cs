using System.Diagnostics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Steps the <see cref="SlotSpillover"/>, and carries out its effects.</summary>
[Fingerprinted]
internal sealed partial class SlotMoves(
    NodeId self,
    Topology topology,
    JobLedger jobs,
    NodeReplicas replicas,
    JobWorks works,
    JobWithdrawals withdrawals,
    DatacenterBoard board,
    DatacenterRouting routing)
{
    private readonly SlotSpillover _machine =
        new(new SpilloverView(topology, jobs, replicas, works, withdrawals, board, routing));

    private readonly Outbox<SpillEffect> _effects = new();

    public Instant NextDeadline => _machine.NextDeadline;

    /// <summary>A slot of the job waits for cores. True if it moves, or may after a short wait for
    /// bids.</summary>
    public bool OnMustWait(LedgerJob job, Turn turn)
    {
        var work = works.Of(job);
        work.Waiting ??= new WaitingJob(job.Submitted, job.Spec, work.NeedsOf(job.Spec));
        return Step(new SpillInput.Queued(job.Id, job.Submitted), turn) == SpillVerdict.Moving;
    }

    /// <summary>A datacenter reported its cores.</summary>
    public void FollowReport(string datacenter, Turn turn)
    {
        if (board.View(datacenter, turn.Now) is { IsGathering: false, Workers: 0 })
            Step(new SpillInput.Emptied(datacenter), turn);
        Step(new SpillInput.Reported(), turn);
    }

    public void OnBids(NodeId gate, IReadOnlyList<CoreBid> bids, Instant now) =>
        _machine.Step(new SpillInput.BidsHeard(gate, bids), now, _effects);

    public void FireDue(Turn turn)
    {
        if (NextDeadline <= turn.Now) Step(new SpillInput.Tick(), turn);
    }

    /// <summary>Moves the slot to the best other datacenter that answers, has workers and did not refuse it.
    /// False if there is none.</summary>
    /// <param name="forgetsRefusals">Whether they are too old to count.</param>
    public bool TryLeave(LedgerJob job, LedgerSlot slot, Turn turn, bool forgetsRefusals = false)
    {
        var work = works.Of(job);
        var others = work.UsedByOthers(job, slot.Slot);
        others.Add(slot.Datacenter);
        var ranking =
            routing.DecisionFor(SlotPlacement.Routed(job, slot), work.ShapeOf(job.Spec), turn.Now).Order;
        var choice = SlotPlacement.Choose(
            job.Spec, forgetsRefusals ? [] : slot.Refusals, others, board.Views(turn.Now), ranking);
        return choice is { IsDoubtful: false, Datacenter: { IsFresh: true, Workers: > 0 } there }
            && Propose(job, slot, there.Name, turn, RoutingNotes.OfFallback(slot.Datacenter, there.Name));
    }

    public void ConcludeMove(JobCommand.SlotMoved moved, JobVerdict verdict, LedgerJob? before, Turn turn)
    {
        if (works.EndProposal(moved.Slot) is not { } work || verdict != JobVerdict.Applied) return;
        var from = before!.Slots[moved.Slot.Slot].Datacenter;
        var next = moved.Slot with { Epoch = moved.Slot.Epoch + 1 };
        turn.Tell(new TelemetryEvent.SlotAssigned(next, moved.Datacenter));
        if (moved.Note?.Ad == DecisionNote.Spillover)
            turn.Tell(new TelemetryEvent.SlotSpilled(moved.Slot, from));
        work.MovedAt = turn.Now;
        var why = work.Phase is Phase.Asking ? Departure.Unconfirmed : Departure.Spilled;
        routing.OnReleased(moved.Slot.Job, moved.Slot.Slot, from, why, turn.Now);
        if (topology.Datacenter(from) is { } left)
            turn.Send(board.ManagerFor(left, silences: 0), new Message.CancelSlot(
                moved.Slot, replicas.FenceOf(moved.Slot.Job.Group), $"the slot waits in {moved.Datacenter}"));
    }

    /// <summary>No slot of the job waits for cores any more.</summary>
    public void Forget(JobId job, Instant now)
    {
        if (works.Find(job) is not { Waiting: not null } work) return;
        work.Waiting = null;
        _machine.Step(new SpillInput.Left(job), now, _effects);
    }

    public void CheckInvariants()
    {
        _machine.CheckInvariants();
        Invariant.Holds(_machine.Waiting.All(job => works.Find(job)?.Waiting is not null));
    }

    private SpillVerdict Step(SpillInput input, Turn turn)
    {
        _effects.Clear();
        var verdict = _machine.Step(input, turn.Now, _effects);
        foreach (var effect in _effects)
        {
            switch (effect)
            {
                case SpillEffect.Move(var job, var slot, var to): Move(jobs[job], slot, to, turn); break;
                case SpillEffect.Evacuate(var job, var slot):
                    TryLeave(jobs[job], jobs[job].Slots[slot], turn);
                    break;
                case SpillEffect.Bid(var bids):
                    var told = routing.Debits(turn.Now) with { Bids = bids };
                    foreach (var gate in topology.Gates.Where(gate => gate != self)) turn.Send(gate, told);
                    break;
                default: throw new UnreachableException($"unhandled {effect}");
            }
        }

        return verdict;
    }

    private void Move(LedgerJob job, int slot, string to, Turn turn)
    {
        var coresAt = (works.Of(job, job.Slots[slot]).Phase as Phase.Queued)?.CoresAt;
        var note = RoutingNotes.OfSpill(
            job.Slots[slot].Datacenter, to, coresAt == Instant.Never ? null : coresAt - turn.Now);
        if (!Propose(job, job.Slots[slot], to, turn, note)) return;
        var room = board.Rooms(turn.Now).First(room => room.Name == to);
        room.Take(room.BeginningOf(works.Of(job).Waiting!.Needs), job.Submitted, turn.Now);
    }

    private bool Propose(LedgerJob job, LedgerSlot slot, string to, Turn turn, DecisionNote note)
    {
        if (slot.Epoch >= JobLimits.EpochMax) return false;
        var command = new JobCommand.SlotMoved(slot.KeyIn(job.Id), to) { Note = note };
        if (!works.Propose(SlotProposal.Move, job, slot, command, turn)) return false;
        works.Of(job, slot).ProposedDatacenter = to;
        return true;
    }
}
