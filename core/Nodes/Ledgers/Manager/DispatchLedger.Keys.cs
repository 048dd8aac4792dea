using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Ledgers.Manager;

/// <content>Jobs that were dispatched here, by key and by id.</content>
public sealed partial class DispatchLedger
{
    /// <summary>Why the job cannot be dispatched here: it was here, or another job with its key is. Null if
    /// it can.</summary>
    private (DispatchVerdict Verdict, string Reason)? WhyNotDispatched(
        WallTime stamp, DispatchCommand.SlotReserved reserved)
    {
        var standing = IsKeyKeptByEndedJob(reserved)
            ? DispatchStanding.KeyTaken
            : _keys.CheckOrReserve(reserved.Key, reserved.Slot.Job, stamp, reserved.HasMoved);
        if (standing is DispatchStanding.Reserved or DispatchStanding.Held) return null;
        if (standing == DispatchStanding.Over)
            return (DispatchVerdict.Gone, "the job has already ended here");

        var holder = reserved.Key is { } key ? _keys.GetByKey(key) : null;
        Invariant.Holds(standing == DispatchStanding.KeyTaken);
        Invariant.Holds(holder is not null);
        return (DispatchVerdict.KeyTaken, $"its key belongs to job {holder.Job}, which is here");
    }

    /// <summary>Releases a slot. The job is released with its last slot.</summary>
    private void LetGo(JobId job, string reason, WallTime stamp)
    {
        var places = _jobs.GetValueOrDefault(job)?.Places.Values;
        if (places?.Any(place => place.Held is not null) != true) _keys.Reject(job, reason, stamp);
    }

    private DispatchVerdict OnKeysExpired(WallTime stamp, DispatchCommand.KeysExpired expired) =>
        _keys.Expire(expired.Retention, stamp) ? DispatchVerdict.Accepted : DispatchVerdict.Duplicate;

    private void CheckKeys()
    {
        _keys.CheckInvariants();
        var held = _slots.Keys.Select(slot => slot.Job).Distinct().ToList();
        Invariant.Holds(held.Count == _keys.Count - _keys.EndedCount);
        foreach (var job in held) Invariant.Holds(_keys.GetByJob(job) is { Ended: null });

        foreach (var slot in _slots.Values.Where(slot => slot.IsStarted))
            Invariant.Holds(_keys.GetByJob(slot.Key.Job) is { Status: IdempotencyStatus.Committed });
    }
}
