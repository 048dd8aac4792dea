using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>A gate's work on a job. It can be lost and rebuilt from the ledger.</summary>
internal sealed class JobWork(int slots)
{
    [NotInFingerprint("follows from the job's workflows")]
    private JobShape? _shape;
    [NotInFingerprint("follows from the job's workflows")]
    private Beginning? _beginning;
    private SortedMap<AttemptKey, NodeId>? _retryAskers;
    private List<Caller>? _cancelCallers;

    public IReadOnlyList<SlotWork> Slots { get; } =
        Enumerable.Range(0, slots).Select(_ => new SlotWork()).ToArray();

    /// <summary>How long the job may wait for cores, on the gate's clock; null until it is
    /// computed.</summary>
    public Instant? WaitsUntil { get; set; }

    /// <summary>How long each of its slots may run; null until it is computed.</summary>
    [field: NotInFingerprint("follows from the job")]
    public Duration? Term { get; set; }

    /// <summary>When to stop waiting for datacenters that must cancel, on the gate's clock.</summary>
    public Instant? CancelDeadline { get; set; }

    /// <summary>A cancellation is proposed and not committed.</summary>
    public bool IsCancelProposed { get; set; }

    /// <summary>When to look again whether its thresholds can still hold.</summary>
    public Instant JudgeAfter { get; set; }

    /// <summary>An entry for the passed deadline is proposed and not committed.</summary>
    public bool IsDeadlineProposed { get; set; }

    /// <summary>An entry that ends the job without a datacenter is proposed and not committed.</summary>
    public bool IsUnplaceableProposed { get; set; }

    /// <summary>A withdrawal is proposed and not committed.</summary>
    public bool IsWithdrawProposed { get; set; }

    /// <summary>Counts visible changes that are not in the ledger.</summary>
    public long Changes { get; set; }

    /// <summary>Callers that wait for the cancellation to be committed.</summary>
    public List<Caller> CancelCallers => _cancelCallers ??= [];

    /// <summary>The managers that asked for retries whose entries are proposed and not committed.</summary>
    public SortedMap<AttemptKey, NodeId> RetryAskers => _retryAskers ??= [];

    /// <summary>How many entries about the job are proposed and not committed.</summary>
    public int Proposed => Slots.Count(slot => slot.Proposed != SlotProposal.None)
        + (_retryAskers?.Count ?? 0) + (IsCancelProposed ? 1 : 0) + (IsDeadlineProposed ? 1 : 0)
        + (IsUnplaceableProposed ? 1 : 0) + (IsWithdrawProposed ? 1 : 0);

    /// <summary>What the job's slots begin with.</summary>
    public Beginning BeginningOf(JobSpec spec) => _beginning ??= Beginning.Of(spec);

    /// <summary>Computed once, because a job's workflows never change.</summary>
    public JobShape ShapeOf(JobSpec spec) => _shape ??= JobShape.Of(spec.Workflows);

    /// <summary>Datacenters that the job's other slots have or are about to have.</summary>
    public SortedKeys<string> UsedByOthers(LedgerJob job, int slot)
    {
        var used = new SortedKeys<string>();
        foreach (var other in job.Slots)
        {
            if (other.Slot == slot) continue;
            used.Add(other.Datacenter);
            used.Add(Slots[other.Slot].ProposedDatacenter);
        }

        return used;
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(WaitsUntil ?? Instant.Never);
        fingerprint.Add(CancelDeadline ?? Instant.Never);
        fingerprint.Add(IsCancelProposed);
        fingerprint.Add(JudgeAfter);
        fingerprint.Add(IsDeadlineProposed);
        fingerprint.Add(IsUnplaceableProposed);
        fingerprint.Add(IsWithdrawProposed);
        fingerprint.Add(Changes);
        fingerprint.Add(_cancelCallers?.Count ?? 0L);
        foreach (var caller in _cancelCallers ?? []) caller.AddTo(ref fingerprint);
        foreach (var (attempt, asker) in _retryAskers ?? [])
        {
            attempt.AddTo(ref fingerprint);
            fingerprint.Add(asker);
        }

        foreach (var slot in Slots) slot.AddTo(ref fingerprint);
    }
}

/// <summary>The entry about a slot that is proposed and not committed.</summary>
internal enum SlotProposal : byte { None, Assign, Wait, Move, Start, Release, Report }

/// <summary>What a manager is told about a slot.</summary>
internal enum SlotCommand : byte { None, Reserve, Start, Cancel }

/// <summary>What a gate does about a slot.</summary>
internal sealed class SlotWork
{
    private int _epoch;
    private SlotCommand _command;
    private ReportOrder? _reports;

    public SlotProposal Proposed { get; set; }

    /// <summary>Where the proposed assignment goes; empty without one.</summary>
    public string ProposedDatacenter { get; set; } = "";

    /// <summary>The manager that reported the result and waits until it is committed.</summary>
    public NodeId Reporter { get; set; }

    /// <summary>How often the unanswered command was sent.</summary>
    public int Sent { get; private set; }

    /// <summary>When the datacenter of this epoch was first asked.</summary>
    public Instant? AskedAt { get; set; }

    /// <summary>Until then, no datacenter that refused the slot is asked again.</summary>
    public Instant RetryAt { get; set; }

    /// <summary>Until when to tell the datacenter that the job has ended.</summary>
    public Instant? WithdrawUntil { get; set; }

    public bool IsStarted { get; set; }

    /// <summary>How long it has run; null before its start.</summary>
    public RunClock? Run { get; set; }

    /// <summary>When the datacenter last reported on or asked about the running slot.</summary>
    public Instant? HeardAt { get; set; }

    /// <summary>When the waiting slot last moved. This limits how often it can move.</summary>
    public Instant? MovedAt { get; set; }

    /// <summary>The datacenter's estimate until it has cores for the slot. Zero if it holds them, null before
    /// the reservation.</summary>
    public Duration? Wait { get; set; }

    /// <summary>When the slot should get its cores, by that estimate.</summary>
    public Instant? CoresAt { get; set; }

    /// <summary>Workflows ahead of it in the queue.</summary>
    public int Ahead { get; set; }

    /// <summary>What an unassigned slot waits for.</summary>
    public string Waiting { get; set; } = "";

    public ReportOrder Reports => _reports ??= new ReportOrder();

    public IReadOnlyList<WorkflowProgress> Workflows { get; set; } = [];

    /// <summary>Whether the datacenter has not confirmed the reservation for too long.</summary>
    public bool IsReservationSilent(Instant now) => now - HeardAt >= SlotContact.SilentAfter;

    /// <summary>Whether the slot runs and its datacenter does not answer.</summary>
    public bool IsSilent(Instant now) =>
        IsStarted && HeardAt is { } heard && now - heard >= SlotContact.SilentAfter;

    /// <summary>Takes the datacenter's report on its queue.</summary>
    public void Queue(CoreWait cores, Instant now)
    {
        (Wait, Ahead) = (cores.Wait, cores.Ahead);
        CoresAt = cores.Wait > Duration.Zero && cores.Wait < CoreWait.Unknown ? now + cores.Wait : null;
    }

    /// <summary>Resets the work when the slot has a new epoch.</summary>
    public void Follow(int epoch)
    {
        if (epoch == _epoch) return;
        _epoch = epoch;
        ForgetSendings();
        AskedAt = null;
        WithdrawUntil = null;
        IsStarted = false;
        HeardAt = null;
        Run = null;
        Wait = null;
        CoresAt = null;
        Ahead = 0;
        Waiting = "";
        _reports = null;
        Workflows = [];
    }

    /// <summary>Counts one more sending of a command; another command counts from one.</summary>
    public void CountSending(SlotCommand command)
    {
        Sent = _command == command ? Sent + 1 : 1;
        _command = command;
    }

    /// <summary>An earlier command may be lost: count from one again.</summary>
    public void ForgetSendings() => _command = SlotCommand.None;

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add((long)_epoch);
        fingerprint.Add((long)_command);
        fingerprint.Add((long)Proposed);
        fingerprint.Add(ProposedDatacenter);
        fingerprint.Add(Reporter);
        fingerprint.Add((long)Sent);
        fingerprint.Add(AskedAt ?? Instant.Never);
        fingerprint.Add(RetryAt);
        fingerprint.Add(WithdrawUntil ?? Instant.Never);
        fingerprint.Add(IsStarted);
        fingerprint.Add(HeardAt ?? Instant.Never);
        fingerprint.Add(Wait?.Nanoseconds ?? -1);
        fingerprint.Add(MovedAt ?? Instant.Never);
        fingerprint.Add(CoresAt ?? Instant.Never);
        fingerprint.Add((long)Ahead);
        fingerprint.Add(Waiting);
        _reports?.AddTo(ref fingerprint);
        Run?.AddTo(ref fingerprint);
        foreach (var workflow in Workflows)
        {
            fingerprint.Add((long)workflow.Workflow);
            fingerprint.Add((long)workflow.Phase);
            fingerprint.Add(workflow.Worker);
            workflow.Stats.AddTo(ref fingerprint);
        }
    }
}
