using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

// ---- Keys, at every gate: GateKeys

public abstract record KeyInput
{
    private KeyInput() { }

    /// <summary>A submission has arrived, from a client or from another gate.</summary>
    /// <param name="HasRoom">Whether one more caller may wait at this gate.</param>
    public sealed record Submitted(
        Caller Caller, IdempotencyKey Key, PayloadFingerprint Payload, bool HasRoom)
        : KeyInput;

    /// <summary>After <see cref="KeyVerdict.Free"/>, in the same step of the gate: it has checked the job,
    /// and has an entry that creates it or refuses it for good.</summary>
    /// <param name="Job">The id that the job will get; null for a refusal.</param>
    public sealed record Checked(Caller Caller, IdempotencyReservedEvent Wanted, JobId? Job) : KeyInput;

    /// <summary>The log had no room for that entry.</summary>
    public sealed record NotProposed(IdempotencyKey Key, JobId? Job) : KeyInput;

    /// <summary>That entry is committed. An earlier one may have taken the key.</summary>
    public sealed record EntryCommitted(IdempotencyReservedEvent Wanted, JobId? Job) : KeyInput;

    /// <summary>A committed entry has changed the key's job, and may have settled the key.</summary>
    public sealed record JobChanged(IdempotencyKey Key) : KeyInput;

    /// <summary>A committed entry has withdrawn the key's job, so the key is free.</summary>
    public sealed record JobWithdrawn(IdempotencyKey Key, string Reason) : KeyInput;

    /// <summary>The leader has given a final answer to a submission that this gate forwarded.</summary>
    /// <param name="Job">Null if it was rejected, for <paramref name="Reason"/>.</param>
    public sealed record AnswerSeen(IdempotencyKey Key, PayloadFingerprint Payload, JobId? Job, string Reason)
        : KeyInput;

    /// <summary>The entry of <see cref="KeyEffect.ProposeExpiry"/> is committed.</summary>
    public sealed record ExpiryCommitted(int Group) : KeyInput;

    /// <summary>The log had no room for that entry.</summary>
    public sealed record ExpiryNotProposed(int Group) : KeyInput;

    public sealed record LeadWon(int Group) : KeyInput;

    public sealed record LeadLost(int Group) : KeyInput;

    /// <summary>The gate's process is about to end.</summary>
    public sealed record Stopping : KeyInput;

    public sealed record Tick : KeyInput;
}

public abstract record KeyEffect
{
    private KeyEffect() { }

    public sealed record Answer(Caller Caller, KeyAnswer Says) : KeyEffect;

    /// <summary>Proposes an entry that calls <see cref="KeyIndex.Expire"/>.</summary>
    public sealed record ProposeExpiry(int Group, KeyRetention Retention) : KeyEffect;

    /// <summary>Counts a repeated submission in the metrics.</summary>
    public sealed record CountRepeat(CacheVerdict Found) : KeyEffect;
}

public abstract record KeyAnswer
{
    private KeyAnswer() { }

    public sealed record Accepted(JobId Job, bool IsRepeat) : KeyAnswer;

    public sealed record Rejected(string Reason, bool IsRepeat) : KeyAnswer;

    /// <summary>The first submission has no answer yet.</summary>
    public sealed record Pending : KeyAnswer;

    /// <summary>The key belongs to another job file.</summary>
    public sealed record Reused(JobId? Job, PayloadFingerprint Known, PayloadFingerprint Given) : KeyAnswer;

    public sealed record Expired(JobId? Job) : KeyAnswer;

    /// <summary>The key has made no job that will run. The client may submit it again.</summary>
    public sealed record Unavailable(string Reason) : KeyAnswer;

    /// <summary>The key may have made a job. The client must ask again.</summary>
    public sealed record Unknown(string Reason) : KeyAnswer;
}

public enum KeyVerdict : byte
{
    /// <summary>The input is noted. A submission never gets this verdict.</summary>
    Accepted,

    /// <summary>Nobody has the key. The gate checks the job, and goes on with
    /// <see cref="KeyInput.Checked"/>.</summary>
    Free,

    /// <summary>The key is pending now, and the caller waits. The gate proposes the entry of
    /// <see cref="KeyInput.Checked"/>.</summary>
    Reserved,

    /// <summary>This gate does not lead the key's group. It forwards the submission.</summary>
    Misdirected,

    /// <summary>The key is pending for another job file, but a newer leader may have freed it. The gate
    /// postpones the submission.</summary>
    Unsure,

    /// <summary>The same submission came before.</summary>
    Duplicate,

    /// <summary>The key belongs to another job file or has expired. The caller is answered.</summary>
    Refused,

    /// <summary>Too many keys are pending, or too many callers wait. Nobody is answered.</summary>
    Full,
}

/// <summary>What <see cref="GateKeys"/> reads of the gates' ledger.</summary>
public interface IKeyLedger
{
    int Groups { get; }

    int GroupOf(IdempotencyKey key);

    /// <summary>Null before the group's first entry.</summary>
    KeyIndex? KeysOf(int group);

    /// <summary>Whether this gate leads the group, as far as it knows.</summary>
    bool Leads(int group);

    /// <summary>Whether no other gate can have started to lead the group.</summary>
    bool HasLease(int group, Instant now);

    /// <summary>The time on the clock of the entries.</summary>
    WallTime WallAt(Instant now);
}

// ---- Jobs that no datacenter takes, at the gate that leads their group: KeyWithdrawals

public abstract record WithdrawalInput
{
    private WithdrawalInput() { }

    /// <summary>A job with a key is new to this leader, or has changed.</summary>
    public sealed record Changed(JobId Job) : WithdrawalInput;

    /// <summary>Every datacenter has refused the job, none is large enough, or it has waited too
    /// long.</summary>
    public sealed record Unplaceable(JobId Job, string Reason) : WithdrawalInput;

    /// <summary>The withdrawal is committed. An earlier entry may have settled the key.</summary>
    public sealed record Committed(JobId Job) : WithdrawalInput;

    /// <summary>The log had no room for it.</summary>
    public sealed record NotProposed(JobId Job) : WithdrawalInput;

    /// <summary>This gate is done with the job, or has lost the lead of its group.</summary>
    public sealed record Left(JobId Job) : WithdrawalInput;

    public sealed record Tick : WithdrawalInput;
}

/// <summary>Proposes the entry that ends the job and calls <see cref="KeyIndex.Withdraw"/>.</summary>
public sealed record WithdrawalEffect(JobId Job, string Reason);

public enum WithdrawalVerdict : byte
{
    Accepted,

    /// <summary>Its withdrawal is already proposed.</summary>
    Duplicate,

    /// <summary>The job keeps its key, because its client has its answer or is about to get it.</summary>
    Kept,
}

/// <summary>What <see cref="KeyWithdrawals"/> reads of a gate's jobs.</summary>
public interface IPendingJobs
{
    /// <summary>Null unless the job's key is pending.</summary>
    PendingJob? Find(JobId job, Instant now);
}

/// <param name="Age">The time since its submission.</param>
/// <param name="IsAboutToSettle">Whether an entry that commits its key is proposed.</param>
public readonly record struct PendingJob(Duration Age, bool IsCancelling, bool IsAboutToSettle);

// ---- The keys of dispatched jobs, at the leading manager of a datacenter: ManagerKeys

public abstract record ManagerKeyInput
{
    private ManagerKeyInput() { }

    /// <summary>This manager leads now. The machine is dropped when it stops leading.</summary>
    public sealed record LeadWon : ManagerKeyInput;

    /// <summary>A committed entry has released a slot, so its job may have ended here.</summary>
    public sealed record SlotReleased : ManagerKeyInput;

    public sealed record ExpiryCommitted : ManagerKeyInput;

    /// <summary>The log had no room for the expiry.</summary>
    public sealed record NotProposed : ManagerKeyInput;

    /// <param name="Wall">The time on the clock of the ledger's entries.</param>
    public sealed record Tick(WallTime Wall) : ManagerKeyInput;
}

public abstract record ManagerKeyEffect
{
    private ManagerKeyEffect() { }

    /// <summary>Proposes an entry that calls <see cref="ManagerIdempotencyLedger.Expire"/>.</summary>
    public sealed record ProposeExpiry(KeyRetention Retention) : ManagerKeyEffect;

    /// <summary>Tells operators that keys were dropped before their time.</summary>
    public sealed record TellEvicted(long Count) : ManagerKeyEffect;
}

public enum ManagerKeyVerdict : byte { Accepted }
