using System.Diagnostics;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>Keys with a known answer, and callers who wait for the answer of others.</summary>
[Fingerprinted]
internal sealed partial class KeyAnswers(GateConfig config, JobStatuses statuses)
{
    // Repeats come soon, and the ledger answers the others.
    private const int CachedMax = 10_000;

    private readonly GateIdempotencyCache<Caller> _keys = new(
        config.Idempotency with { MaxEntries = Math.Min(config.Idempotency.MaxEntries, CachedMax) },
        config.WaitersMax);

    [NotInFingerprint("empty between steps")]
    private readonly List<KeyWaiter<Caller>> _answered = [];

    /// <summary>Callers who wait for a key.</summary>
    public int Waiters => _keys.WaiterCount;

    /// <summary>The hash of a job without the values of its secrets. It outlives the job, and a refusal shows
    /// it. With a password in it, anybody could test guesses against it.</summary>
    public static PayloadFingerprint PayloadOf(JobSpec job) =>
        PayloadFingerprint.Of(JobSecrets.Erased(job), JobFields.Write);

    /// <summary>Keys of submissions that are not decided yet.</summary>
    public IEnumerable<IdempotencyKey> Pending => _keys.PendingKeys;

    public Instant NextDeadline => _keys.NextDeadline;

    public bool Knows(IdempotencyKey key) => _keys.Knows(key);

    public bool IsPending(IdempotencyKey key) => _keys.IsPending(key);

    /// <inheritdoc cref="GateIdempotencyCache{TCaller}.Look"/>
    public CacheFinding Look(
        IdempotencyKey key, PayloadFingerprint payload, Caller caller, bool mayWait, Instant now) =>
        _keys.Look(key, payload, caller, now, mayWait);

    /// <summary>The caller's submission takes the key and waits for the entry. False if too many
    /// wait.</summary>
    public bool TryReserve(IdempotencyReservedEvent wanted, Caller caller, Instant now) =>
        _keys.TryReserve(wanted.Key, wanted.Fingerprint, caller, now);

    /// <summary>Takes over a pending key of the ledger. False if there are too many.</summary>
    public bool TryAdopt(IdempotencyEntry entry) => _keys.TryAdopt(entry.Key, entry.Fingerprint);

    /// <summary>Answers from what was found. Who must wait gets no answer yet.</summary>
    public NodeVerdict Answer(Caller caller, CacheFinding found, PayloadFingerprint given, Turn turn)
    {
        turn.Tell(new TelemetryEvent.SubmissionRepeated(found.Verdict.ToString()));
        switch (found.Verdict)
        {
            case CacheVerdict.Waiting:
                return NodeVerdict.Duplicate;
            case CacheVerdict.Pending:
                turn.Answer(caller, new ClientResponse.Pending(Refusals.RetryAfter));
                return NodeVerdict.Duplicate;
            case CacheVerdict.Reused:
                turn.Answer(caller, new ClientResponse.KeyReused(found.Job, found.Fingerprint, given));
                return NodeVerdict.Refused;
            case CacheVerdict.Committed:
            case CacheVerdict.Rejected:
                turn.Answer(caller, AnswerOf(found.Job, found.Answer, wasDuplicate: true, turn.Now));
                return NodeVerdict.Duplicate;
            case CacheVerdict.Miss:
            default:
                throw new UnreachableException($"unhandled {found.Verdict}");
        }
    }

    /// <summary>Answers a repeated submission whose key is settled in the ledger.</summary>
    public NodeVerdict AnswerRepeated(Caller caller, IdempotencyEntry entry, Turn turn)
    {
        _keys.Settle(entry.Key, entry.Fingerprint, entry.Job, entry.Answer, turn.Now, _answered);
        Invariant.Holds(_answered.Count == 0);
        turn.Tell(new TelemetryEvent.SubmissionRepeated(entry.Status.ToString()));
        turn.Answer(caller, AnswerOf(entry.Job, entry.Answer, wasDuplicate: true, turn.Now));
        return NodeVerdict.Duplicate;
    }

    /// <summary>The key is settled: answers everyone who waits for it.</summary>
    public void Settle(IdempotencyEntry entry, Turn turn) =>
        Settle(entry.Key, entry.Fingerprint, entry.Job, entry.Answer, turn);

    /// <summary>Another gate settled the key. This gate answers repeats from now on.</summary>
    public void Learn(ClientRequest request, ClientResponse response, Turn turn)
    {
        if (request is not ClientRequest.SubmitJob { Key: { } key } submit) return;
        var (job, answer) = response switch
        {
            ClientResponse.Accepted accepted => (accepted.Job, ""),
            ClientResponse.Rejected rejected => ((JobId?)null, rejected.Reason),
            _ => (null, null),
        };
        if (answer is not null)
            Settle(key, PayloadOf(submit.Spec), job, answer, turn);
    }

    /// <summary>The key is free again or belongs to another submission: everyone who waits for it gets this
    /// answer.</summary>
    public void Free(IdempotencyKey key, ClientResponse response, Turn turn)
    {
        _keys.Withdraw(key, _answered);
        foreach (var (caller, _) in _answered) turn.Answer(caller, response);
        _answered.Clear();
    }

    /// <summary>Takes back a reservation of this step, whose caller gets another answer.</summary>
    public void Withdraw(IdempotencyKey key)
    {
        _keys.Withdraw(key, _answered);
        _answered.Clear();
    }

    public void FireDue(Turn turn)
    {
        while (_keys.TryPopWaiter(turn.Now, out var waiter))
            turn.Answer(waiter.Caller, new ClientResponse.Pending(Refusals.RetryAfter));
    }

    /// <summary>This gate is stopping: callers that wait for a key must ask another gate.</summary>
    public void Stop(Turn turn)
    {
        while (_keys.TryPopWaiter(Instant.Never, out var waiter))
            turn.Answer(waiter.Caller, new ClientResponse.OutcomeUnknown(Refusals.Stopping));
    }

    public void CheckInvariants()
    {
        _keys.CheckInvariants();
        Invariant.Holds(_answered.Count == 0);
    }

    private void Settle(
        IdempotencyKey key, PayloadFingerprint payload, JobId? job, string answer, Turn turn)
    {
        _keys.Settle(key, payload, job, answer, turn.Now, _answered);
        foreach (var (caller, isFirst) in _answered)
            turn.Answer(caller, AnswerOf(job, answer, !isFirst, turn.Now));
        _answered.Clear();
    }

    /// <summary>The answer for a settled key: its job, or why there is none.</summary>
    private ClientResponse AnswerOf(JobId? job, string answer, bool wasDuplicate, Instant now) =>
        job is { } taken
            ? new ClientResponse.Accepted(taken, wasDuplicate, IsDeduplicated: true)
            {
                Notes = statuses.NotesOn(taken, now),
            }
            : new ClientResponse.Rejected(answer, wasDuplicate);
}
