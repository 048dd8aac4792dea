using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Sim.Search.Monitors;

namespace Hyperscale.Det.Sim.Search.Small.Keys;

/// <summary>Judges what clients are told of the key, and what really runs.</summary>
internal sealed class KeyTruth(KeyWorld world)
{
    public const string OneJob = "one-job";
    public const string TrueAnswer = "true-answer";
    public const string OneReply = "one-reply";
    public const string WithdrawsInTime = "withdraws-in-time";
    public const string Expires = "key-expires";
    public const string WaitsIfRoom = "waits-if-room";
    public const string FromCache = "a cache answers for an expired key";
    public const int WaitersMax = 3;

    // The job file of each submission that waits for its answer.
    private readonly Dictionary<Caller, string> _waiting = [];

    // The key as it was settled. That is final.
    private IdempotencyEntry? _settled;
    private SlotKey? _started;

    /// <summary>Whether one more caller can wait. Callers wait only at the leader.</summary>
    public bool HasRoom => _waiting.Count < WaitersMax;

    public bool IsSettled => _settled is not null;

    public bool IsWaiting(Caller caller) => _waiting.ContainsKey(caller);

    public void RequireWait(bool waits, bool mustWait) => world.Rules.Require(
        WaitsIfRoom, waits == mustWait,
        () => waits ? "a submission waits at a full gate" : "a gate with room turns a submission away");

    public void RequireAllAnswered() => world.Rules.Require(
        OneReply, _waiting.Count == 0, () => $"{_waiting.Keys.First()} is never answered");

    public void OnSubmitted(Caller caller, string payload)
    {
        _waiting.Add(caller, payload);
        world.Rules.Promises?.Tell(new SubmissionIsAnswered.Submitted(NameOf(caller)));
    }

    /// <summary>The gate forwards, postpones or turns away the submission.</summary>
    public void OnPassedOn(Caller caller)
    {
        _waiting.Remove(caller);
        world.Rules.Promises?.Tell(new SubmissionIsAnswered.Answered(NameOf(caller)));
    }

    /// <param name="isSure">Whether the gate leads with its lease.</param>
    /// <returns>The job file that the caller has submitted.</returns>
    public string OnAnswered(Caller caller, KeyAnswer says, bool isSure)
    {
        world.Rules.Require(
            OneReply, _waiting.Remove(caller, out var payload), () => $"{caller} is told {says} again");
        world.Rules.Promises?.Tell(new SubmissionIsAnswered.Answered(NameOf(caller)));
        if (says is KeyAnswer.Accepted or KeyAnswer.Rejected)
            world.Rules.Promises?.Tell(
                new KeyHasOneAnswer.Answered(KeyWorld.Key.Text, payload!, (says as KeyAnswer.Accepted)?.Job));
        var (given, standing) = (KeyWorld.FingerprintOf(payload!), world.Standing);
        var (kind, job) = says switch
        {
            KeyAnswer.Accepted accepted => ("job", accepted.Job),
            KeyAnswer.Reused when _settled is not null => ("reused", _settled.Job),
            KeyAnswer.Expired => ("expired", _settled?.Job),
            _ => ("", null),
        };
        if (kind != "") world.Rules.Spec.Step("Answer", world.NumberOf(job), x: payload!, y: kind);
        if (kind == "job" && standing.Standing == KeyStanding.Expired) world.Rules.Meet(FromCache);
        var isTrue = says switch
        {
            KeyAnswer.Accepted accepted => (_settled?.Job, _settled?.Fingerprint) == (accepted.Job, given),
            KeyAnswer.Rejected => _settled is { Job: null } && _settled.Fingerprint == given,
            KeyAnswer.Reused reused =>
                _settled is null ? isSure && reused.Known != given : _settled.Fingerprint != given,
            KeyAnswer.Expired => standing.Standing == KeyStanding.Expired,
            KeyAnswer.Unavailable => standing.Standing == KeyStanding.Free,
            _ => true,
        };
        world.Rules.Require(
            TrueAnswer, isTrue, () => $"{payload} is told {says}, but the ledger has {standing}");
        return payload!;
    }

    public void OnStarted(SlotKey slot)
    {
        world.Rules.Promises?.Tell(new KeyHasOneJob.Started(KeyWorld.Key.Text, slot.Job));
        world.Rules.Require(
            OneJob, _started is null && slot.Job == _settled?.Job,
            () => $"{slot} starts after {_started}; the key was settled as {_settled}");
        _started = slot;
    }

    /// <summary>Judges the ledger after an entry.</summary>
    public void Judge()
    {
        var standing = world.Standing;
        if (standing.Entry is { Status: not IdempotencyStatus.Pending } entry) _settled ??= entry;
        if (_settled is null) return;
        world.Rules.Require(
            OneJob, standing.Standing == KeyStanding.Expired || standing.Entry?.Created == _settled.Created,
            () => $"the key was settled as {_settled}, and is {standing} now");
    }

    /// <summary>The log was empty for a second or more.</summary>
    public void OnNothingProposed()
    {
        if (world.Standing.Entry is not { Status: IdempotencyStatus.Pending } entry) return;
        var age = world.Wall - entry.Created;
        world.Rules.Require(
            WithdrawsInTime, age < world.Config.PendingTtl, () => $"the key is pending for {age}");
    }

    public void JudgeEnd(IEnumerable<KeyedDatacenter> datacenters)
    {
        RequireAllAnswered();
        world.Rules.Require(
            Expires, world.Standing.Standing == KeyStanding.Expired && datacenters.All(dc => dc.OldKeys == 0),
            () => $"long after the faults a datacenter has an old key, or the gates have {world.Standing}");
    }

    public void AddTo(ref Fingerprint fingerprint) => fingerprint.Add(
        $"{_settled} {_started} {string.Join(' ', _waiting.Select(one => $"{one}").Order())}");

    private static string NameOf(Caller caller) => $"call {caller.Id}";
}
