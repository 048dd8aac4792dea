using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Losses;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>The life of one slot at the gate that leads its job, from unplaced to ended.</summary>
/// <remarks>The other parts tell it what has happened, and it says what the gate does next. It can be lost:
/// the next leader begins with the slot's stage in the ledger.</remarks>
[Fingerprinted]
public sealed partial class SlotLife
{
    private int _epoch;
    private SlotCommand? _unanswered;
    private ReportOrder? _reports;
    private SlotQuestion? _postponed;
    private bool _isDoubted;

    public SlotLife(LedgerSlot stored)
    {
        _epoch = stored.Epoch;
        Phase = CreateFirstPhase(stored.Stage);
    }

    public LifePhase Phase { get; private set; }

    /// <summary>The slot's entry that is on its way to the ledger; null without one.</summary>
    public SlotProposal? Proposed { get; private set; }

    /// <summary>How often the last command was sent.</summary>
    public int Sent { get; private set; }

    /// <summary>The manager that got it last.</summary>
    public NodeId Asked { get; private set; }

    /// <summary>When the datacenter last reported on the slot, or asked about it.</summary>
    public Instant HeardAt { get; private set; }

    /// <summary>When the slot last left a datacenter; null if never.</summary>
    public Instant? MovedAt { get; private set; }

    /// <summary>When its numbers were last proposed because its job's deadline had come.</summary>
    public Instant? KeptAt { get; private set; }

    /// <summary>When its load has surely stopped, unless a gate confirms it again; null unless its part may
    /// move.</summary>
    public Instant? StoppedAt { get; private set; }

    /// <summary>When its datacenter's new managers said that they do not know it; null unless it may have run
    /// under earlier ones.</summary>
    public Instant? ForgottenAt { get; private set; }

    public bool IsForgotten => ForgottenAt is not null;

    /// <summary>Whether the hosts of its earlier managers are known to send no load.</summary>
    public bool AreEarlierHostsStopped { get; private set; }

    /// <summary>The entry that moves its part; null unless its datacenter has stopped it for that.</summary>
    public JobCommand.SlotLost? Loss { get; private set; }

    public IReadOnlyList<WorkflowProgress> Workflows => (Phase as LifePhase.Running)?.Newest?.Workflows ?? [];

    public bool IsReserved => Phase is LifePhase.Queued or LifePhase.Holding;

    /// <summary>Whether its part is about to go on elsewhere, so that its own load must not.</summary>
    public bool IsGivenUp => Loss is not null || IsForgotten || Proposed?.Kind == SlotEntry.Lose;

    private bool IsAssigned => Phase is LifePhase.Asking || IsReserved;

    private bool MayRun => Phase is LifePhase.Starting or LifePhase.Running;

    private bool IsOpen => IsAssigned || MayRun;

    /// <summary>Whether the datacenter has confirmed the slot, and then said nothing for too long.</summary>
    public bool IsSilent(Instant now) =>
        (IsReserved || Phase is LifePhase.Running) && now - HeardAt >= SlotContact.SilentAfter;

    /// <summary>Whether it has its cores, and is not about to give them up.</summary>
    public bool CanStart(Instant now) =>
        Phase is LifePhase.Holding && Proposed?.Kind is not (SlotEntry.Move or SlotEntry.Release)
            && !IsSilent(now);

    public SlotAction ChooseAction(LedgerJob job, Instant now)
    {
        if (Proposed is not null || IsForgotten) return SlotAction.None;
        if (job.IsEnded || job.IsCancelling) return IsOpen ? SlotAction.Cancel : SlotAction.None;
        if (job.IsHeld || job.AwaitsBefore) return SlotAction.None;
        return Phase switch
        {
            LifePhase.Unplaced => SlotAction.Place,
            LifePhase.Asking => SlotAction.Reserve,
            LifePhase.Queued or LifePhase.Holding when IsSilent(now) => SlotAction.Reserve,
            LifePhase.Queued => SlotAction.Wait,
            LifePhase.Holding => SlotAction.ProposeStart,
            LifePhase.Starting => SlotAction.Start,
            LifePhase.Running when _isDoubted => SlotAction.Start,
            LifePhase.Running or LifePhase.Lost or LifePhase.Ended => SlotAction.None,
            _ => throw new UnreachableException($"unhandled {Phase}"),
        };
    }

    public void CheckInvariants(LedgerSlot stored)
    {
        Invariant.Holds(_epoch == stored.Epoch);
        Invariant.Holds(IsIn(stored.Stage));
        Invariant.Holds(StoppedAt is null || MayRun);
        Invariant.Holds(Loss is null || StoppedAt is not null);
    }

    // ---- The ledger

    public void OnProposed(SlotProposal proposal)
    {
        Invariant.Holds(Proposed is null);
        Invariant.Holds(Allows(proposal.Kind));
        Proposed = proposal;
    }

    /// <summary>The proposed entry is committed, whether it has changed the slot or not.</summary>
    public SlotProposal OnCommitted()
    {
        var proposal = Proposed;
        Invariant.Holds(proposal is not null);
        Proposed = null;
        return proposal;
    }

    /// <summary>A committed entry has changed the slot's job.</summary>
    public void OnStored(LedgerSlot stored, Instant now)
    {
        Invariant.Holds(stored.Epoch >= _epoch);
        var isReassigned = stored.Epoch > _epoch;
        if (!isReassigned && IsIn(stored.Stage)) return;

        var isRefused = stored.Stage == SlotStage.Unassigned;
        if (isRefused || (isReassigned && IsAssigned)) MovedAt = now;
        if (isReassigned) _unanswered = null;
        _epoch = stored.Epoch;
        Become(isRefused
            ? new LifePhase.Unplaced("", now + PlacementBackoff.AfterRefusal(_epoch))
            : CreateFirstPhase(stored.Stage));
    }

    // ---- Before the start

    /// <summary>No datacenter takes the slot now. True if that changes its status.</summary>
    public bool OnNotPlaced(string reason)
    {
        var before = Phase as LifePhase.Unplaced;
        Invariant.Holds(before is not null);
        Become(before with { Reason = reason });
        return Phase != before;
    }

    /// <summary>The gate wants the reservation confirmed. Returns since when it has been asking.</summary>
    public Instant OnAsking(Instant now)
    {
        Invariant.Holds(IsAssigned);
        var since = (Phase as LifePhase.Asking)?.Since ?? now;
        Become(new LifePhase.Asking(since));
        return since;
    }

    /// <summary>The datacenter has said how long the slot must wait for its cores.</summary>
    public void OnReserved(CoreWait cores, Instant now)
    {
        OnHeard(now);
        var coresAt = cores.Wait < CoreWait.Unknown ? now + cores.Wait : Instant.Never;
        Become(cores.Wait == Duration.Zero ? new LifePhase.Holding() : new LifePhase.Queued(
            coresAt, cores.Ahead, cores.HasRoom));
    }

    // ---- Contact with the datacenter

    /// <summary>How often in a row this command got no answer.</summary>
    public int CountUnanswered(SlotCommand command) => _unanswered == command ? Sent : 0;

    public void OnSent(SlotCommand command, NodeId manager)
    {
        Invariant.Holds(IsOpen);
        Invariant.Holds(command != SlotCommand.Reserve || Phase is LifePhase.Asking);
        Invariant.Holds(command != SlotCommand.Start || MayRun);
        Sent = CountUnanswered(command) + 1;
        Asked = manager;
        _unanswered = command;
    }

    /// <summary>The last command was lost or put off, so the next one counts as the first.</summary>
    public void OnSendExcused() => _unanswered = null;

    public void OnHeard(Instant now)
    {
        Invariant.Holds(IsOpen);
        HeardAt = now;
        _isDoubted = false;
    }

    /// <summary>Its datacenter may have new managers.</summary>
    public void OnDoubted() => _isDoubted = true;

    /// <param name="stoppedAt">When its load has ended, also if the earlier hosts go on.</param>
    public void OnForgotten(Instant stoppedAt, Instant now)
    {
        Invariant.Holds(MayRun);
        ForgottenAt ??= now;
        StoppedAt = Instant.Sooner(StoppedAt ?? stoppedAt, stoppedAt);
    }

    /// <summary>Its earlier workers follow the new managers, or an operator has dismissed them.</summary>
    public void OnEarlierHostsStopped(Instant stoppedAt)
    {
        Invariant.Holds(IsForgotten);
        AreEarlierHostsStopped = true;
        StoppedAt = Instant.Sooner(StoppedAt ?? stoppedAt, stoppedAt);
    }

    // ---- While it runs

    /// <summary>The datacenter runs the slot. False if that was known.</summary>
    public bool OnStarted(Instant now)
    {
        OnHeard(now);
        if (Phase is LifePhase.Running) return false;
        Become(new LifePhase.Running(Newest: null, Fuller: null, IsSaved: true));
        return true;
    }

    /// <summary>A report has come, which also confirms the start. False if a newer one is known.</summary>
    public bool OnProgressed(Message.SlotProgressed report, Instant now)
    {
        Invariant.Holds(MayRun);
        _reports ??= new ReportOrder();
        if (!_reports.Accept(report.Boot, report.Revision, report.View)) return false;

        OnHeard(now);
        var known = Phase as LifePhase.Running;
        var keepsLast =
            LostNumbers.KeepsLastReport(known?.Fuller?.Workflows ?? [], Workflows, report.Workflows);
        var fuller = keepsLast ? known?.Newest : known?.Fuller;
        Become(new LifePhase.Running(new SlotReport(report.Workflows, now), fuller, IsSaved: false));
        return true;
    }

    public void OnReportSaved()
    {
        var running = Phase as LifePhase.Running;
        Invariant.Holds(running is not null);
        Become(running with { IsSaved = true });
    }

    public void OnKept(Instant now) => KeptAt = now;

    // ---- A part that may move

    /// <summary>A gate has allowed the load to go on, or an earlier leader may have.</summary>
    public void OnConfirmed(Instant stoppedAt)
    {
        Invariant.Holds(MayRun);
        // Otherwise the part could run in two datacenters at once.
        Invariant.Holds(!IsGivenUp);
        StoppedAt = stoppedAt;
    }

    /// <summary>The datacenter has ended the slot, and its part is to move.</summary>
    public void OnStopped(JobCommand.SlotLost loss, Instant now)
    {
        Invariant.Holds(MayRun);
        Loss = loss;
        // A manager ends an attempt only when it runs no more, and a slot that has ended never starts again.
        StoppedAt = now;
    }

    /// <summary>The answer must wait until the ledger has the question's bounds.</summary>
    public void OnQuestionPostponed(SlotQuestion question)
    {
        Invariant.Holds(MayRun);
        _postponed = question;
    }

    /// <summary>Bounds or numbers are committed. Returns the question that has waited, if any.</summary>
    public SlotQuestion? OnSaved()
    {
        var question = _postponed;
        _postponed = null;
        return question;
    }

    private static LifePhase CreateFirstPhase(SlotStage stage) => stage switch
    {
        SlotStage.Unassigned => new LifePhase.Unplaced("", Instant.Zero),
        SlotStage.Assigned => new LifePhase.Asking(Since: null),
        SlotStage.Starting => new LifePhase.Starting(),
        SlotStage.Lost => new LifePhase.Lost(),
        SlotStage.Reported or SlotStage.Closed => new LifePhase.Ended(),
    };

    private bool IsIn(SlotStage stage) => stage switch
    {
        SlotStage.Unassigned => Phase is LifePhase.Unplaced,
        SlotStage.Assigned => IsAssigned,
        SlotStage.Starting => MayRun,
        SlotStage.Lost => Phase is LifePhase.Lost,
        SlotStage.Reported or SlotStage.Closed => Phase is LifePhase.Ended,
    };

    private bool Allows(SlotEntry entry) => entry switch
    {
        SlotEntry.Assign => Phase is LifePhase.Unplaced,
        SlotEntry.Wait => IsReserved,
        SlotEntry.Move => IsAssigned,
        SlotEntry.Start => Phase is LifePhase.Holding,
        SlotEntry.Release => IsOpen,
        SlotEntry.Save or SlotEntry.Lose => MayRun,
        SlotEntry.Report => IsOpen || Phase is LifePhase.Lost,
    };

    private void Become(LifePhase next)
    {
        Invariant.Holds(Phase.LeadsTo(next));
        Phase = next;
        if (MayRun) return;

        ForgottenAt = null;
        AreEarlierHostsStopped = false;
        StoppedAt = null;
        Loss = null;
        _postponed = null;
        _reports = null;
    }
}
