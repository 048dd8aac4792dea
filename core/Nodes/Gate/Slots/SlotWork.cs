using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>How far a slot has come, as its gate knows. <c>README.md</c> says why a phase changes.</summary>
internal abstract record Phase
{
    private Phase() { }

    /// <summary>It has no datacenter.</summary>
    /// <param name="RetryAt">Until then, no datacenter that refused it is asked again.</param>
    public sealed record Unplaced(string Reason, Instant RetryAt) : Phase;

    /// <summary>Its datacenter has not confirmed the reservation, or not for too long.</summary>
    /// <param name="Since">Null until the first question is sent.</param>
    public sealed record Asking(Instant? Since) : Phase;

    /// <summary>It is reserved and waits for cores.</summary>
    /// <param name="CoresAt">Never if the datacenter cannot tell.</param>
    /// <param name="Ahead">Workflows ahead of it in the queue.</param>
    public sealed record Queued(Instant CoresAt, int Ahead) : Phase;

    /// <summary>It has its cores, and waits for the job's other slots.</summary>
    public sealed record Holding : Phase;

    /// <summary>Its start is committed, and not yet confirmed.</summary>
    public sealed record Starting : Phase;

    /// <param name="Workflows">The newest report.</param>
    public sealed record Running(IReadOnlyList<WorkflowProgress> Workflows, ReportOrder Reports) : Phase;

    /// <summary>The phase of a reserved slot.</summary>
    public static Phase Of(CoreWait cores, Instant now) => cores.Wait == Duration.Zero
        ? new Holding()
        : new Queued(cores.Wait < CoreWait.Unknown ? now + cores.Wait : Instant.Never, cores.Ahead);
}

/// <summary>The entry about a slot that is proposed and not committed.</summary>
internal enum SlotProposal : byte { None, Assign, Wait, Move, Start, Release, Report, Save, Lose }

/// <summary>What a manager is told about a slot.</summary>
internal enum SlotCommand : byte { None, Reserve, Start, Cancel }

internal sealed record EarlierReport(IReadOnlyList<WorkflowProgress> Workflows, Instant At);

internal sealed record SlotQuestion(NodeId Manager, Message.SlotHeld Held);

/// <summary>What a gate does about a slot.</summary>
[Fingerprinted]
internal sealed partial class SlotWork
{
    private int _epoch;
    private SlotCommand _command;

    public Phase Phase { get; set; } = new Phase.Unplaced("", Instant.Zero);

    public SlotProposal Proposed { get; set; }

    /// <summary>Where the proposed assignment goes; empty without one.</summary>
    public string ProposedDatacenter { get; set; } = "";

    /// <summary>The manager that reported the result and waits until it is committed.</summary>
    public NodeId Reporter { get; set; }

    /// <summary>How often the unanswered command was sent.</summary>
    public int Sent { get; private set; }

    /// <summary>The manager that got it last.</summary>
    public NodeId Asked { get; set; }

    /// <summary>When the datacenter last reported on the slot, or asked about it.</summary>
    public Instant HeardAt { get; set; }

    /// <summary>When it last left a datacenter.</summary>
    public Instant? MovedAt { get; set; }

    /// <summary>When its load has surely stopped, unless it is confirmed again. Null unless it may move.
    /// </summary>
    public Instant? StoppedAt { get; set; }

    /// <summary>When its newest report came, if it may move.</summary>
    public Instant ReportedAt { get; set; }

    /// <summary>Whether the ledger lacks its newest report, if it may move.</summary>
    public bool IsUnsaved { get; set; }

    /// <summary>An earlier report with more requests than the newest, and when it came. A manager that has
    /// crashed forgets numbers.</summary>
    public EarlierReport? Fuller { get; set; }

    /// <summary>The entry that moves its part, if its datacenter has stopped it for that.</summary>
    public JobCommand.SlotLost? Stopped { get; set; }

    /// <summary>A question that waits until the ledger has its bounds.</summary>
    public SlotQuestion? Unanswered { get; set; }

    public IReadOnlyList<WorkflowProgress> Workflows => (Phase as Phase.Running)?.Workflows ?? [];

    /// <summary>Whether the datacenter has confirmed the slot, and then said nothing for too long.</summary>
    public bool IsSilent(Instant now) =>
        Phase is Phase.Queued or Phase.Holding or Phase.Running && now - HeardAt >= SlotContact.SilentAfter;

    /// <summary>Takes the phase that the ledger demands.</summary>
    public void Follow(LedgerSlot slot)
    {
        if (slot.Epoch != _epoch)
        {
            (_epoch, Phase) = (slot.Epoch, new Phase.Asking(null));
            (StoppedAt, Stopped, Unanswered, Fuller) = (null, null, null, null);
            ForgetSendings();
        }

        if (slot.Stage == SlotStage.Unassigned && Phase is not Phase.Unplaced)
            Phase = new Phase.Unplaced("", Instant.Zero);
        if (slot.Stage == SlotStage.Starting && Phase is not Phase.Running) Phase = new Phase.Starting();
    }

    /// <summary>Counts one more sending of a command; another command counts from one.</summary>
    public void CountSending(SlotCommand command)
    {
        Sent = _command == command ? Sent + 1 : 1;
        _command = command;
    }

    /// <summary>An earlier command may be lost: count from one again.</summary>
    public void ForgetSendings() => _command = SlotCommand.None;
}
