using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>Submissions with a key: each key makes at most one job.</summary>
/// <remarks>The primary of the key's group decides in one step: it looks the key up, and then answers, waits
/// or proposes the entry that takes the key. Other gates forward the submission, unless they have seen the
/// answer.</remarks>
[Fingerprinted]
internal sealed partial class KeyedSubmissions(
    NodeId self,
    Topology topology,
    JobLedger jobs,
    NodeReplicas replicas,
    GateLoad load,
    RequestForwarding forwarding,
    JobDeadlines deadlines,
    JobPlacement placement,
    KeyAnswers keys,
    KeyExpiry expiry,
    SubmissionFiles files)
{
    // Proposed jobs and refusals with their keys. Their callers wait in the cache.
    private readonly ArrivalTable<JobId, IdempotencyKey> _reserving = new();
    private readonly SortedKeys<IdempotencyKey> _rejecting = [];

    /// <summary>Jobs whose entry is not committed yet.</summary>
    public int Proposed => _reserving.Count;

    /// <summary>Refusals whose entry is not committed yet.</summary>
    public int ProposedRefusals => _rejecting.Count;

    public NodeVerdict OnSubmit(Asked asked, ClientRequest.SubmitJob submit, IdempotencyKey key, Turn turn)
    {
        var group = topology.GroupOfKey(key);
        var isLed = replicas.Leads(group);
        if (!isLed && !keys.Knows(key)) return forwarding.Pass(asked, group, turn);

        var payload = KeyAnswers.PayloadOf(submit.Spec);
        var found = keys.Look(key, payload, asked.Caller, load.HasRoom, turn.Now);
        if (found.Verdict == CacheVerdict.Reused && keys.IsPending(key) && !MaySpeakOf(group, turn))
            return forwarding.Postpone(asked, turn);
        if (found.Verdict != CacheVerdict.Miss) return keys.Answer(asked.Caller, found, payload, turn);
        return isLed
            ? OnUnseen(asked, submit, new IdempotencyReservedEvent(key, payload, SourceOf(asked)), turn)
            : forwarding.Pass(asked, group, turn);
    }

    /// <summary>Applies a committed entry that is only about keys.</summary>
    public void Apply(LogEntry entry, JobCommand command, Turn turn)
    {
        var kept = jobs.KeysOf(entry.Group);
        var (evicted, forgotten) = (kept?.EvictedEarly ?? 0, kept?.ForgottenEarly ?? 0);
        var verdict = jobs.Apply(entry.Group, entry.Op, entry.Stamp, command);
        if (!replicas.Leads(entry.Group)) return;

        kept = jobs.KeysOf(entry.Group)!;
        (evicted, forgotten) = (kept.EvictedEarly - evicted, kept.ForgottenEarly - forgotten);
        if (evicted + forgotten > 0)
            turn.Tell(new TelemetryEvent.KeysEvicted(entry.Group, evicted, forgotten));
        if (command is JobCommand.JobRefused refused)
        {
            _rejecting.Remove(refused.Reserved.Key);
            if (verdict == JobVerdict.Applied)
                turn.Tell(new TelemetryEvent.JobRefused(refused.Reserved.Key.Text, refused.Reason));
            Resolve(entry.Group, refused.Reserved, turn);
        }

        if (command is JobCommand.KeysExpired) expiry.Conclude(entry.Group);
        expiry.Follow(entry.Group, turn.Now);
    }

    /// <summary>The entry that creates a job with a key is committed; the key may have been taken before
    /// it.</summary>
    public void Conclude(JobId id, JobCommand.JobCreated created, JobVerdict verdict, Turn turn)
    {
        Invariant.Holds(_reserving.Remove(id));
        if (verdict == JobVerdict.Applied) placement.TellCreated(id, created, turn);
        else Resolve(id.Group, created.Reserved!, turn);
    }

    /// <summary>Follows a committed entry about a job with a key: the key may now be settled or
    /// free.</summary>
    public void Follow(
        IdempotencyKey key, LedgerJob? after, JobCommand command, JobVerdict verdict, Turn turn)
    {
        if (verdict != JobVerdict.Applied) return;
        if (command is JobCommand.JobWithdrawn withdrawn)
        {
            deadlines.ForgetWithdrawal(withdrawn.Job);
            keys.Free(key, new ClientResponse.Unavailable(withdrawn.Reason, Refusals.RetryAfter), turn);
            return;
        }

        if (after is null || jobs.Look(after.Id.Group, key).Entry is not { } entry) return;
        if (entry.Status == IdempotencyStatus.Pending) return;
        deadlines.ForgetWithdrawal(after.Id);
        if (keys.IsPending(key)) keys.Settle(entry, turn);
        if (after.IsEnded) expiry.Follow(after.Id.Group, turn.Now);
    }

    /// <summary>Another gate leads the group: callers that wait for its keys must ask there.</summary>
    public void Leave(int group, Turn turn)
    {
        expiry.Leave(group);
        foreach (var id in _reserving.Keys.Where(id => id.Group == group).ToList())
        {
            _reserving.Remove(id);
            placement.Forget(id);
        }

        _rejecting.RemoveWhere(key => topology.GroupOfKey(key) == group);
        foreach (var key in keys.Pending.Where(key => topology.GroupOfKey(key) == group).ToList())
            keys.Free(
                key,
                new ClientResponse.OutcomeUnknown("the gate stopped leading the key's ledger group"),
                turn);
    }

    public void CheckInvariants()
    {
        // Only the group's leader has pending keys, and every proposed entry has a pending key.
        Invariant.Holds(keys.Pending.All(key => replicas.Leads(topology.GroupOfKey(key))));
        Invariant.Holds(_reserving.Values.All(keys.IsPending));
        Invariant.Holds(_rejecting.All(keys.IsPending));
    }

    /// <summary>Looks the key up in a group that this gate leads. A settled key can be answered at once; a
    /// free one is decided by the entry.</summary>
    private NodeVerdict OnUnseen(
        Asked asked, ClientRequest.SubmitJob submit, IdempotencyReservedEvent wanted, Turn turn)
    {
        var (caller, key) = (asked.Caller, wanted.Key);
        var group = topology.GroupOfKey(key);
        var found = jobs.Look(group, key);
        if (found.Standing == KeyStanding.Free) return OnNew(asked, submit, wanted, turn);
        if (found.Standing == KeyStanding.Expired)
        {
            turn.Answer(caller, new ClientResponse.KeyExpired(found.Job));
            return NodeVerdict.Refused;
        }

        var entry = found.Entry!;
        if (entry.Fingerprint != wanted.Fingerprint)
        {
            if (entry.Status == IdempotencyStatus.Pending && !MaySpeakOf(group, turn))
                return forwarding.Postpone(asked, turn);
            turn.Answer(
                caller, new ClientResponse.KeyReused(entry.Job, entry.Fingerprint, wanted.Fingerprint));
            return NodeVerdict.Refused;
        }

        if (entry.Status != IdempotencyStatus.Pending) return keys.AnswerRepeated(caller, entry, turn);
        if (!keys.TryAdopt(entry))
            return turn.TurnAway(caller, "this gate has too many pending submissions");
        var pending = keys.Look(key, entry.Fingerprint, caller, load.HasRoom, turn.Now);
        return keys.Answer(caller, pending, wanted.Fingerprint, turn);
    }

    /// <summary>Whether this gate surely leads the group. If not, another gate may have released the pending
    /// key.</summary>
    private bool MaySpeakOf(int group, Turn turn) => replicas.HasLease(group, turn.Now);

    /// <summary>Takes the key, either for a job or for the refusal of an invalid one.</summary>
    private NodeVerdict OnNew(
        Asked asked, ClientRequest.SubmitJob submit, IdempotencyReservedEvent wanted, Turn turn)
    {
        var caller = asked.Caller;
        var group = topology.GroupOfKey(wanted.Key);
        var faults = SubmissionCheck.Faults(submit.Spec, topology);
        PlacedJob? job = null;
        if (faults.Count == 0)
        {
            // A missing file or datacenter or a larger worker may come later, so the key stays free.
            if (files.Check(asked, submit.Spec, turn) is { } waits) return waits;
            job = placement.Place(caller, submit, wanted, turn, out var refusal);
            if (job is null) return refusal;
            faults = job.Faults;
        }

        var isJob = job?.Entry is not null;
        if (isJob && load.WhyFull(group) is { } full) return turn.TurnAway(caller, full);
        if (!load.HasRoom || !keys.TryReserve(wanted, caller, turn.Now))
            return turn.TurnAway(caller, Refusals.TooManyRequests);

        var entry = job?.Entry ?? JobCommandCodec.Encode(new JobCommand.JobRefused(wanted, Describe(faults)));
        var id = new JobId(group, replicas.NextOp(group));
        if (!replicas.Propose(group, entry, turn))
        {
            // Nobody else was promised anything: this step found the key free.
            keys.Withdraw(wanted.Key);
            return turn.TurnAway(caller, Refusals.SlowDisk);
        }

        if (!isJob)
        {
            _rejecting.Add(wanted.Key);
            return NodeVerdict.Refused;
        }

        _reserving.Add(id, wanted.Key);
        placement.Remember(id, job!);
        return NodeVerdict.Accepted;
    }

    /// <summary>Answers everyone who waits for a key, from the ledger.</summary>
    private void Resolve(int group, IdempotencyReservedEvent wanted, Turn turn)
    {
        var found = jobs.Look(group, wanted.Key);
        if (found is { Standing: KeyStanding.Held, Entry: { } entry }
            && entry.Fingerprint == wanted.Fingerprint)
        {
            if (entry.Status != IdempotencyStatus.Pending) keys.Settle(entry, turn);
            return;
        }

        keys.Free(
            wanted.Key,
            found.Entry is { } other
                ? new ClientResponse.KeyReused(other.Job, other.Fingerprint, wanted.Fingerprint)
                : new ClientResponse.KeyExpired(found.Job),
            turn);
    }

    // The gate that the client asked. It may have forwarded the request.
    private NodeId SourceOf(Asked asked) =>
        asked.Hops > 0 && topology.Gates.Contains(asked.Caller.From) ? asked.Caller.From : self;

    private static string Describe(IReadOnlyList<JobFault> faults) =>
        JobLimits.Clip(string.Join("; ", faults.Select(fault => $"{fault.Path} {fault.Message}")));
}
