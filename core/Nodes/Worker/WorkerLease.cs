using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Worker;

/// <summary>The worker's lease, the heartbeats that renew it, and the manager that it obeys.</summary>
/// <remarks>The lease counts from when the answered heartbeat was sent, on the worker's own clock, so it ends
/// before the manager gives the worker up.</remarks>
[Fingerprinted]
internal sealed partial class WorkerLease(NodeId firstManager, WorkerConfig config)
{
    /// <summary>How many sent heartbeats are remembered. Answers to older ones do not renew the
    /// lease.</summary>
    private const int HeartbeatsMax = 1024;

    /// <summary>With more unanswered heartbeats, the manager is behind.</summary>
    private const int UnansweredMax = 2;

    private readonly SortedMap<long, Instant> _heartbeats = [];
    private long _sequence;

    public BootId Boot { get; private set; }

    /// <summary>The manager that last answered a heartbeat. It gets the reports.</summary>
    public NodeId Manager { get; private set; } = firstManager;

    /// <summary>The highest fence seen. An earlier primary can no longer give commands.</summary>
    public long Fence { get; set; }

    /// <summary>Of the managers that the fence belongs to; null if they have told none.</summary>
    public ClusterHistory? History { get; private set; }

    public Instant HeartbeatAt { get; private set; } = Instant.Never;

    public Instant Until { get; private set; } = new(long.MinValue);

    public bool IsHeld { get; private set; }

    /// <summary>Whether a manager has answered this boot.</summary>
    public bool WasAnswered => Until.Nanoseconds != long.MinValue;

    public bool MissesAnswers => !IsHeld && _heartbeats.Count > UnansweredMax;

    public Instant NextDeadline => Instant.Sooner(HeartbeatAt, IsHeld ? Until : Instant.Never);

    public void Start(NodeId worker, NodeInput.Started started)
    {
        Boot = started.Boot;
        // Each boot starts at its own, higher heartbeat number. So late answers to an earlier boot renew
        // nothing, and the manager can tell the boots apart.
        var salt = Rng.Draw(started.Seed, "heartbeat", worker.Name, started.Boot.Value) >> 48;
        _sequence = (Math.Clamp(started.Wall.UnixMilliseconds, 0, 1L << 45) << 16) | (long)salt;
    }

    /// <summary>Remembers a heartbeat that is sent now, and returns its number.</summary>
    public long NextHeartbeat(Instant now)
    {
        HeartbeatAt = now + config.HeartbeatInterval;
        _heartbeats.Add(++_sequence, now);
        if (_heartbeats.Count > HeartbeatsMax) _heartbeats.Remove(_heartbeats.First().Key);
        return _sequence;
    }

    public void Hurry(Instant at) => HeartbeatAt = Instant.Sooner(HeartbeatAt, at);

    public Instant AskedAt(Message.HeartbeatAnswered answered) => _heartbeats[answered.Sequence];

    /// <summary>Whether it comes from managers that were made anew. The worker obeys them only after the
    /// lease of the earlier ones, so it never has two leaders.</summary>
    public bool IsOfNewManagers(Message.HeartbeatAnswered answered) =>
        History?.Contradicts(answered.History) == true;

    public bool IsStale(Message.HeartbeatAnswered answered) => !_heartbeats.ContainsKey(answered.Sequence)
        || (IsOfNewManagers(answered) ? IsHeld : answered.Fence < Fence);

    public NodeVerdict Renew(NodeId from, Message.HeartbeatAnswered answered, Turn turn)
    {
        var sentAt = _heartbeats[answered.Sequence];
        Fence = answered.Fence;
        History = IsOfNewManagers(answered) ? answered.History : answered.History?.Merge(History) ?? History;
        while (_heartbeats.Count > 0 && _heartbeats.First().Key <= answered.Sequence)
            _heartbeats.Remove(_heartbeats.First().Key);
        Manager = from;
        if (sentAt + answered.LeaseTerm <= Until) return NodeVerdict.Duplicate;
        Until = sentAt + answered.LeaseTerm;
        // The lease expired before the answer came. It ends at the end of this step.
        if (Until <= turn.Now) return NodeVerdict.Stale;
        IsHeld = true;
        turn.Outbox.Emit(new NodeEffect.RenewLease(Until));
        return NodeVerdict.Accepted;
    }

    /// <summary>Ends a lease whose time is over; false if there is no such lease.</summary>
    public bool TryExpire(Instant now)
    {
        if (!IsHeld || Until > now) return false;
        IsHeld = false;
        return true;
    }

    /// <summary>Takes a report that is due, unless the manager is behind with its answers. More reports would
    /// then queue up before the heartbeats, until all workers lose their leases.</summary>
    public bool TryTakeReport(DeadlineQueue<AttemptKey> due, Instant now, out AttemptKey attempt)
    {
        while (due.TryPop(now, out attempt))
        {
            if (_heartbeats.Count <= UnansweredMax) return true;
            due.Set(attempt, now + config.ResendInterval);
        }

        return false;
    }

    public void CheckInvariants(Instant now)
    {
        Invariant.Holds(_heartbeats.Count <= HeartbeatsMax);
        Invariant.Holds(!IsHeld || Until > now);
    }
}
