using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A key makes at most one job, in all committed ledgers and in all answers. For each key, the
/// answers fit a single history in real time. No key expires or becomes free too early.</summary>
public sealed class OneJobPerKey() : ReplicaChecker("one-job-per-key", CheckerViews.None)
{
    private readonly SortedMap<IdempotencyKey, KeyHistory> _histories = [];
    private readonly SortedMap<int, List<KeyHistory>> _ofGroup = [];
    private readonly HashSet<(IdempotencyKey Key, PayloadFingerprint Payload)> _offered = [];
    private bool _hasForgottenEarly;

    // Each submission without a key gets one that is drawn.
    private int _drawnKeys;

    // The fewest keys that a gate's settings have allowed in one group.
    private int _room = int.MaxValue;

    private IdempotencyConfig Config => World.Plan.Options.Gate.Idempotency;

    private Duration TtlMin => ByFastestGate(Duration.Shorter(Config.CommittedTtl, Config.RejectedTtl));

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (host.Place.Role != NodeRole.Gate) return;
        var settings = World.OptionsOf(host.Place).Gate.Idempotency;
        _room = Math.Min(_room, settings.RetentionOf(World.Plan.Topology.LedgerGroups).EntriesMax);
    }

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is ClientRequest.SubmitJob { Key: null }) _drawnKeys++;
        if (request is not ClientRequest.SubmitJob { Key: { } bare, Owner: var owner } submit) return;
        var key = World.Topology.ScopeKey(bare, owner);
        _offered.Add((key, PayloadOf(submit.Spec)));
        if (_histories.ContainsKey(key)) return;
        var group = World.Topology.GroupOfKey(key);
        var history = new KeyHistory(key) { FirstAskedAt = World.Now, Bare = bare, Owner = owner };
        // Another build does not show when the key's job ends, so it may be at once.
        if (HasOlderBuild(Instant.Zero)) history.EndedAt = World.Now;
        _histories.Add(key, history);
        if (!_ofGroup.TryGetValue(group, out var all)) _ofGroup.Add(group, all = []);
        all.Add(history);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is not ClientRequest.SubmitJob { Key: { } bare } submit) return;
        var key = World.Topology.ScopeKey(bare, submit.Owner);
        var history = _histories[key];
        var given = PayloadOf(submit.Spec);
        var isLater = history.Answer is { } first && askedAt > first.At;
        switch (response)
        {
            case ClientResponse.Accepted accepted:
                OnAccepted(history, given, accepted, isLater);
                break;
            case ClientResponse.Rejected rejected:
                OnRejected(history, given, rejected, isLater);
                break;
            case ClientResponse.KeyReused reused:
                OnReused(history, given, reused, isLater);
                break;
            case ClientResponse.KeyExpired expired:
                World.Coverage.Sometimes(Probe.KeyExpired);
                Require(!isLater || expired.Job is null || expired.Job == history.Answer!.Job
                        || IsForgettable(history),
                    $"{key} is said to be expired with job {expired.Job}; {history.Answer} was before");
                Require(MayBeExpired(history),
                    $"{key} is said to be expired before its time: {history}; "
                    + $"{string.Join("; ", _histories.Values.Where(one => one.EndedAt < Instant.Never))}");
                break;
            default:
                break;
        }
    }

    protected override void OnMoved(SimHost host, VsrReplica replica, Outbox<NodeEffect> effects)
    {
        if (host.Node is not GateNode gate || !_ofGroup.TryGetValue(replica.Group, out var histories)) return;
        if (gate.Ledger.KeysOf(replica.Group) is not { } keys) return;
        _hasForgottenEarly |= keys.EvictedEarly + keys.ForgottenEarly > 0;
        // A gate that only says that its index was full must not excuse itself.
        Require(!_hasForgottenEarly || _histories.Count + _drawnKeys >= _room,
            $"{host.Id} has room for {_room} keys, and has dropped one of {_histories.Count + _drawnKeys}");
        foreach (var history in histories)
        {
            var found = Look(gate.Ledger, keys, history);
            if (EndOf(gate.Ledger, found) is { } ended)
            {
                Require(!(found.Entry?.Ended < ended), $"{history.Key} ages before its job's end at {ended}");
                // The entry's stamp is older than its commit.
                var since = host.Clock.WallAt(World.Now).UnixMilliseconds - ended.UnixMilliseconds;
                history.EndedAt = Instant.Sooner(
                    history.EndedAt, World.Now - Duration.FromMilliseconds(since));
            }

            if (found.Standing == KeyStanding.Expired) OnSeenExpired(history);
            if (found.Entry is { Job: { } job } entry) IsOnlyJob(host, history, entry, job);
        }
    }

    /// <summary>A gate that has not heard all others stores an owner's key bare.</summary>
    private static KeyFinding Look(JobLedger ledger, KeyIndex keys, KeyHistory history)
    {
        var owned = keys.Look(history.Key);
        if (history.Owner is null || owned.Standing != KeyStanding.Free) return owned;

        var bare = keys.Look(history.Bare);
        var isOwn = (bare.Entry?.Job ?? bare.Job) is { } id && ledger.TryGet(id, out var job)
            && job.Owner == history.Owner;
        return isOwn ? bare : owned;
    }

    /// <summary>One step can apply a key's end and its expiry. But a key that counts as expired before its
    /// time to live has passed since its first use has not ended itself.</summary>
    private void OnSeenExpired(KeyHistory history)
    {
        if (history.EndedAt != Instant.Never || history.WasExpiredEarly) return;
        history.WasExpiredEarly = World.Now < history.FirstAskedAt + TtlMin && !HasGateClockJumped;
        if (!history.WasExpiredEarly && Excuse(Probe.ExcusedKeyEndUnseen))
            history.EndedAt = history.FirstAskedAt;
    }

    // The key's own time could be wrong, so it counts only once the job has left the ledger.
    private static WallTime? EndOf(JobLedger ledger, KeyFinding found) =>
        (found.Entry?.Job ?? found.Job) is { } id && ledger.TryGet(id, out var job)
            ? job.Ended
            : found.Entry?.Ended;

    /// <summary>After a key is committed, it keeps its only job. Earlier jobs were withdrawn.</summary>
    private void IsOnlyJob(SimHost host, KeyHistory history, IdempotencyEntry entry, JobId job)
    {
        if (entry.Status == IdempotencyStatus.Committed) history.Job ??= job;
        if (history.Job is not { } first) return;
        // Gates that a script has made anew can reserve the key. No datacenter may take that job.
        var hasOtherHistory = World.Plan.Story == HostStory.MostGatesMadeAnew && host.DiskLosses > 0;
        if (hasOtherHistory && entry.Status == IdempotencyStatus.Pending) return;
        Require(job.Op <= first.Op || IsForgettable(history),
            $"the ledger of {host.Id} has {entry.Status} {job} of {history.Key}, whose job is {first}");
        Require(job == first || entry.Status == IdempotencyStatus.Pending || IsForgettable(history),
            $"the ledger of {host.Id} has {entry.Status} {job} of {history.Key}, whose job is {first}");
    }

    private void OnAccepted(
        KeyHistory history, PayloadFingerprint given, ClientResponse.Accepted accepted, bool isLater)
    {
        if (accepted.WasDuplicate) World.Coverage.Sometimes(Probe.KeyAnsweredAgain);
        Require(accepted.IsDeduplicated, $"{history.Key} is accepted as if it were no key");
        var answer = history.Answer ??= new Answer(World.Now, given, accepted.Job, "");
        if (IsForgettable(history)) return;
        Require(answer.Job == accepted.Job && answer.Payload == given,
            $"{history.Key} of payload {given} is answered {accepted.Job}; {answer} was before");
        Require(history.Job is null || history.Job == accepted.Job,
            $"{history.Key} is answered {accepted.Job}; the ledger has {history.Job}");
        Require(!isLater || accepted.WasDuplicate,
            $"{history.Key} is accepted for the first time again; {answer} was before");
        Require(accepted.WasDuplicate || !history.WasFirstTold,
            $"{history.Key} is accepted for the first time twice; {answer}");
        history.WasFirstTold |= !accepted.WasDuplicate;
    }

    private void OnReused(
        KeyHistory history, PayloadFingerprint given, ClientResponse.KeyReused reused, bool isLater)
    {
        World.Coverage.Sometimes(Probe.KeyReusedForAnother);
        Require(reused.Given == given && reused.Stored != given,
            $"{history.Key} of payload {given} is answered {reused}");
        Require(_offered.Contains((history.Key, reused.Stored)),
            $"{history.Key} is said to be of payload {reused.Stored}, which nobody has sent");
        // Before the first answer, another submission may have had the key and lost it again.
        if (!isLater || history.Answer is not { } answer || IsForgettable(history)) return;
        Require(reused.Stored == answer.Payload && reused.Job == answer.Job,
            $"{history.Key} is answered {reused}; {answer} was before");
    }

    private void OnRejected(
        KeyHistory history, PayloadFingerprint given, ClientResponse.Rejected rejected, bool isLater)
    {
        // The entry may have existed only between two checks.
        history.EndedAt = Instant.Sooner(history.EndedAt, World.Now);
        var answer = history.Answer ??= new Answer(World.Now, given, null, rejected.Reason);
        if (IsForgettable(history)) return;
        Require(answer.Job is null && answer.Payload == given && answer.Reason == rejected.Reason,
            $"{history.Key} of payload {given} is rejected: {rejected.Reason}; {answer} was before");
        Require(!isLater || rejected.WasDuplicate,
            $"{history.Key} is rejected for the first time again; {answer} was before");
    }

    /// <summary>Whether a key may be expired: it, or a later one of the same client, ended long enough
    /// ago.</summary>
    private bool MayBeExpired(KeyHistory history)
    {
        if (World.Now >= history.EndedAt + TtlOf(history)) return true;
        var isCovered = history.Key.TryGetSequence(out var series, out var sequence) && _histories.Values.Any(
            other =>
                World.Now >= other.EndedAt + TtlMin && other.Key.TryGetSequence(out var its, out var later)
                && its == series && later > sequence);
        return isCovered || (_hasForgottenEarly && Excuse(Probe.ExcusedKeyEvicted))
            || (HasGateClockJumped && Excuse(Probe.ExcusedKeyClockJumped));
    }

    // An older build does not show its ledger, so only an answer tells whether the key has a job.
    private Duration TtlOf(KeyHistory history) => history switch
    {
        { Answer.Job: not null } or { Answer: null, Job: not null } => ByFastestGate(Config.CommittedTtl),
        { Answer: null } when HasOlderBuild(Instant.Zero) => TtlMin,
        _ => ByFastestGate(Config.RejectedTtl),
    };

    /// <summary>Whether a ledger may have forgotten an expired key. It remembers the expiry for the time to
    /// live once more, and for good if the key has a sequence.</summary>
    private bool IsForgettable(KeyHistory history)
    {
        if (_hasForgottenEarly) return Excuse(Probe.ExcusedKeyEvicted);
        // Whatever clocks do, a key stays while its job lives.
        if (history.Key.TryGetSequence(out _, out _) || history.EndedAt == Instant.Never) return false;
        return World.Now >= history.EndedAt + (TtlOf(history) * 2)
            || (HasGateClockJumped && Excuse(Probe.ExcusedKeyClockJumped));
    }

    /// <summary>The first final answer for a key.</summary>
    private sealed record Answer(Instant At, PayloadFingerprint Payload, JobId? Job, string Reason);

    private sealed class KeyHistory(IdempotencyKey key)
    {
        public Instant FirstAskedAt { get; init; }

        public IdempotencyKey Key { get; } = key;

        /// <summary>As the client wrote it.</summary>
        public IdempotencyKey Bare { get; init; }

        public string? Owner { get; init; }

        public Answer? Answer { get; set; }

        /// <summary>The job that has the key in a committed ledger.</summary>
        public JobId? Job { get; set; }

        /// <summary>When the job's end, or the key's rejection, was first seen in a ledger.</summary>
        public Instant EndedAt { get; set; } = Instant.Never;

        /// <summary>Whether it counted as expired before it can have ended and expired itself.</summary>
        public bool WasExpiredEarly { get; set; }

        public bool WasFirstTold { get; set; }

        public override string ToString() =>
            $"{Key}: {Answer?.ToString() ?? "unanswered"}, job {Job}, ended {EndedAt}";
    }
}
