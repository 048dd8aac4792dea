using System.Diagnostics;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>A replica of a ledger group, by Viewstamped Replication with fixes for its published
/// defects.</summary>
/// <remarks>View, last normal view and log are on disk before any message that depends on them. An entry is
/// committed when a quorum of the configured replicas has it on disk in the current view. A view ends if a
/// quorum asks for that, or if its primary restarted or can no longer get a lease. A replica that is behind
/// keeps its old log until the newer one is complete. No rule depends on a clock; timers only repeat
/// messages. The model is <c>tla/PerJobVsr.tla</c>. Source: Liskov and Cowling, "Viewstamped Replication
/// Revisited" (2012).</remarks>
public sealed partial class VsrReplica(VsrConfig config) : IMachine<VsrInput, VsrEffect, VsrVerdict>
{
    private readonly SortedKeys<int> _suspects = [];
    private readonly Queue<(long Record, long Op)> _appends = new();
    private readonly LogRetention _retention = new(config);
    private SortedMap<int, long> _peerIncarnations = [];
    private VsrLog _log = new(LogPosition.Start, new WallTime(0));
    private Rng _rng = new(0);
    private long _records;
    private long _persisted;
    private long _ownDurable;
    private long _hinted;
    private long _unhintedBytes;
    private long _incarnation;
    private long _diskLife;
    private bool _isDiskLost;
    private long _restartedIn = -1;
    private Instant _resendAt = Instant.Never;
    private Instant _escalateAt = Instant.Never;
    private int _escalations;

    public int Group => config.Group;

    /// <summary>How many replicas must have an entry on disk.</summary>
    public int Quorum => config.Quorum;

    public VsrStatus Status { get; private set; } = VsrStatus.CatchingUp;

    public long View { get; private set; }

    public long LastNormalView { get; private set; }

    public long Commit { get; private set; }

    /// <summary>The last committed op that was known when this replica's view started. An earlier primary has
    /// applied everything up to it.</summary>
    public long CommittedBeforeView { get; private set; }

    public long Op => _log.Op;

    /// <summary>The last committed entry that is on this disk; null until the log of its view is.</summary>
    public long? DurableCommit => Status == VsrStatus.Normal && (_ownDurable > 0 || _appends.Count == 0)
        ? Math.Min(Commit, _ownDurable)
        : null;

    public VsrLog Log => _log;

    /// <summary>The incarnation of this replica; 0 at first.</summary>
    public long Incarnation => _incarnation;

    /// <summary>Whether its disk lost data that was not restored yet. Then it does not take part.</summary>
    public bool IsDiskLost => _isDiskLost;

    public NodeId Primary => config.Replicas[config.PrimaryOf(View)];

    /// <summary>Whether this replica leads its group's current view.</summary>
    public bool IsPrimary => Status == VsrStatus.Normal && IsOwnView;

    /// <summary>Whether this replica has asked to leave the view, or may have before a restart.</summary>
    public bool MayHaveAskedToLeave => _wantsExit || _restartedIn == View;

    /// <summary>Whether this replica leads and has applied everything from earlier views.</summary>
    public bool HasCommittedInView => IsPrimary && Commit >= _viewOp;

    private ReplicaLimits Limits => config.Limits;

    private bool IsOwnView => config.PrimaryOf(View) == config.Self;

    /// <inheritdoc/>
    public Instant NextDeadline => Instant.Sooner(
        Instant.Sooner(_resendAt, _escalateAt), IsPrimary ? NextBackupDeadline : Instant.Never);

    /// <inheritdoc/>
    public VsrVerdict Step(VsrInput input, Instant now, Outbox<VsrEffect> outbox) => input switch
    {
        VsrInput.Recovered recovered => OnRecovered(recovered, now, outbox),
        VsrInput.Proposed proposed => OnProposed(proposed, now, outbox),
        VsrInput.Received received => OnReceived(received, now, outbox),
        VsrInput.Persisted persisted => OnPersisted(persisted, now, outbox),
        VsrInput.Suspected suspected => OnSuspected(suspected, now, outbox),
        VsrInput.Resigned => OnResigned(now, outbox),
        VsrInput.Followed followed => OnFollowed(followed, now, outbox),
        VsrInput.StateCaptured captured => OnStateCaptured(captured, outbox),
        VsrInput.Tick => OnTick(now, outbox),
        _ => throw new UnreachableException($"unhandled {input}"),
    };

    /// <summary>The content of a snapshot besides the group's state at <see cref="Commit"/>.</summary>
    public (VsrSnapshotHead Head, IReadOnlyList<VsrEntry> Tail) Capture() => (
        new VsrSnapshotHead(
            View, LastNormalView, _incarnation, _diskLife, _isDiskLost, _log.At(Commit), StampAt(Commit),
            [.. _peerIncarnations]),
        _log.After(Commit, int.MaxValue, int.MaxValue));

    /// <inheritdoc/>
    public void CheckInvariants()
    {
        Invariant.Holds(LastNormalView <= View);
        Invariant.Holds(!_wantsExit || !IsPrimary);
        Invariant.Holds(_log.Base.Op <= Commit);
        Invariant.Holds(Commit <= _log.Op);
        Invariant.Holds(CommittedBeforeView <= Commit);
        Invariant.Holds(_log.LastView <= LastNormalView);
        Invariant.Holds(Status != VsrStatus.Normal || LastNormalView == View);
        Invariant.Holds(Status != VsrStatus.Normal || !_isDiskLost);
        Invariant.Holds(Status == VsrStatus.ViewChange || _votes.Count == 0);
        Invariant.Holds(_ownDurable <= _log.Op);
        Invariant.Holds(!_isDiskLost || Status is VsrStatus.LostDisk or VsrStatus.CatchingUp);
        CheckBackups();
    }

    /// <inheritdoc/>
    public void AddTo(ref Fingerprint fingerprint)
    {
        AddProtocolTo(ref fingerprint);
        fingerprint.Add((long)_escalations);
        fingerprint.Add(_resendAt);
        fingerprint.Add(_escalateAt);
        AddFlowTo(ref fingerprint);
        fingerprint.Add(CommittedBeforeView);
        fingerprint.Add(_hinted);
        fingerprint.Add(_unhintedBytes);
        _retention.AddTo(ref fingerprint);
        fingerprint.Add(_viewOp);
        fingerprint.Add(_persisted < _viewRecord);
        fingerprint.Add(_transfer?.End.Hash ?? 0);
        _rng.AddTo(ref fingerprint);
    }

    /// <summary>Adds the protocol state to a fingerprint, without timers and repeats.</summary>
    public void AddProtocolTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add((ulong)Status);
        fingerprint.Add(View);
        fingerprint.Add(LastNormalView);
        fingerprint.Add(Commit);
        fingerprint.Add(_incarnation);
        fingerprint.Add(_diskLife);
        fingerprint.Add(_isDiskLost);
        fingerprint.Add(_ownDurable);
        fingerprint.Add(_records - _persisted);
        foreach (var (record, op) in _appends)
        {
            fingerprint.Add(_records - record);
            fingerprint.Add(op);
        }

        foreach (var suspect in _suspects) fingerprint.Add((long)suspect);
        foreach (var (peer, life) in _peerIncarnations)
        {
            fingerprint.Add((long)peer);
            fingerprint.Add(life);
        }

        _log.AddTo(ref fingerprint);
        AddBackupsTo(ref fingerprint);
        AddViewChangeTo(ref fingerprint);
        AddTransferTo(ref fingerprint);
    }

    /// <summary>Adds everything that decides which messages can follow, without the length of
    /// waits.</summary>
    /// <param name="hasTimers">Whether deadlines can pass. If not, it does not matter which are set.</param>
    public void AddUntimedTo(ref Fingerprint fingerprint, bool hasTimers)
    {
        AddProtocolTo(ref fingerprint);
        AddSentTo(ref fingerprint, hasTimers);
        fingerprint.Add(_transfer is null ? 0 : _transfer.End.Hash);
        fingerprint.Add(_viewOp);
        fingerprint.Add(_persisted < _viewRecord);
        if (!hasTimers) return;
        fingerprint.Add(_resendAt == Instant.Never);
        fingerprint.Add(_escalateAt == Instant.Never);
    }

    private VsrVerdict OnRecovered(VsrInput.Recovered recovered, Instant now, Outbox<VsrEffect> outbox)
    {
        var durable = recovered.Durable;
        Invariant.Holds(_records == 0);
        Invariant.Holds(durable.LastNormalView <= durable.View);
        Invariant.Holds(durable.Commit >= durable.Log.Base.Op);
        _rng = Rng.Stream(recovered.Seed, "vsr", n: (ulong)config.Group);
        (View, LastNormalView, _log) = (durable.View, durable.LastNormalView, durable.Log);
        (_incarnation, _diskLife, _isDiskLost) = (durable.Incarnation, durable.DiskLife, durable.IsDiskLost);
        _peerIncarnations = durable.PeerIncarnations;
        _restartedIn = View;
        Commit = _log.Base.Op;
        outbox.Emit(new VsrEffect.Restore(durable.State));
        AdvanceCommit(durable.Commit, outbox);
        (_hinted, _unhintedBytes) = (Commit, 0);
        if (recovered.NewLife is { } life && life != _diskLife)
            BeginLife(Math.Max(life, _incarnation + 1), life, outbox);
        if (_isDiskLost) BeginRecovery(now, outbox);
        // A restarted primary may have lost entries that others have, or the start of its view. So it never
        // leads a view that it was in before.
        else if (IsOwnView) JoinView(View + 1, now, outbox);
        else if (LastNormalView == View) EnterNormal(now, outbox);
        else BeginViewChange(now, outbox);
        return VsrVerdict.Accepted;
    }

    private VsrVerdict OnReceived(VsrInput.Received received, Instant now, Outbox<VsrEffect> outbox)
    {
        var from = IndexOf(received.From);
        if (from < 0 || from == config.Self) return VsrVerdict.NotMember;
        var message = received.Message;
        if (message is VsrMessage.LaterLife later) return OnLaterLife(later.Known, now, outbox);
        var known = _peerIncarnations.GetValueOrDefault(from);
        // A later life has forgotten what an earlier one promised, so no message of the earlier one counts.
        if (message.Incarnation < known)
        {
            Send(from, new VsrMessage.LaterLife(View, _incarnation, known), afterPersist: false, outbox);
            return VsrVerdict.StaleIncarnation;
        }

        if (message.Incarnation > known)
            BeginPeerLife(from, message.Incarnation, outbox);
        foreach (var (peer, life) in message.Lives)
        {
            // Otherwise an old disk could start a view that the later life has led.
            if (peer == config.Self && life > _incarnation) return OnLaterLife(life, now, outbox);
            var isThird = peer < config.Replicas.Count && peer != config.Self && peer != from;
            if (isThird && life > LifeOf(peer)) BeginPeerLife(peer, life, outbox);
        }

        return message switch
        {
            VsrMessage.Prepare prepare => OnPrepare(from, prepare, now, outbox),
            VsrMessage.PrepareOk ok => OnPrepareOk(from, ok, now, outbox),
            VsrMessage.Commit commit => OnCommit(from, commit, now, outbox),
            VsrMessage.ExitView exit => OnExitView(from, exit, now, outbox),
            VsrMessage.DoViewChange change => OnDoViewChange(from, change, now, outbox),
            VsrMessage.StartView start => OnStartView(from, start, now, outbox),
            VsrMessage.NewerView newer => OnNewerView(from, newer, now, outbox),
            VsrMessage.GetState get => OnGetState(from, get, now, outbox),
            VsrMessage.NewState state => OnNewState(from, state, now, outbox),
            VsrMessage.Recovery recovery => OnRecovery(from, recovery, now, outbox),
            VsrMessage.RecoveryResponse response => OnRecoveryResponse(from, response, now, outbox),
            _ => throw new UnreachableException($"unhandled {message}"),
        };
    }

    private VsrVerdict OnPersisted(VsrInput.Persisted persisted, Instant now, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(persisted.Count <= _records);
        Invariant.Holds(persisted.Count >= _persisted);
        _persisted = persisted.Count;
        while (_appends.TryPeek(out var append) && append.Record <= persisted.Count)
            _ownDurable = _appends.Dequeue().Op;
        if (IsPrimary) CommitWhatQuorumHas(now, outbox);
        return VsrVerdict.Accepted;
    }

    private VsrVerdict OnTick(Instant now, Outbox<VsrEffect> outbox)
    {
        if (IsPrimary) SendAgainToBackups(now, outbox);
        if (_escalateAt <= now) Escalate(now, outbox);
        if (_resendAt <= now) SendAgain(now, outbox);
        return VsrVerdict.Accepted;
    }

    /// <summary>A peer's disk lost data. Its earlier acknowledgements no longer count.</summary>
    private void BeginPeerLife(int peer, long incarnation, Outbox<VsrEffect> outbox)
    {
        _peerIncarnations[peer] = incarnation;
        Persist(new VsrRecord.PeerIncarnation(peer, incarnation), outbox);
        // The log that this replica is fetching was chosen by a quorum that no longer exists.
        if (_votes.Remove(peer) && IsFetching) EndTransfer();
        _exits.Remove(peer);
        _recoveries.Remove(peer);
        _captures.Remove(peer);
        _backups[peer] = new Backup();
    }

    private void BeginLife(long incarnation, long diskLife, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(incarnation > _incarnation);
        (_incarnation, _diskLife, _isDiskLost) = (incarnation, diskLife, true);
        Persist(new VsrRecord.DiskLost(incarnation, diskLife), outbox);
    }

    private void Persist(VsrRecord record, Outbox<VsrEffect> outbox,
        [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        _records++;
        outbox.Emit(new VsrEffect.Persist(record), file, line);
    }

    /// <summary>Stores a change at the end of the log. This replica's own vote counts from there.</summary>
    private void PersistLog(VsrRecord record, Outbox<VsrEffect> outbox)
    {
        Persist(record, outbox);
        _appends.Enqueue((_records, _log.Op));
    }

    private void AdvanceCommit(long to, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(to <= _log.Op);
        while (Commit < to)
        {
            Commit++;
            _unhintedBytes += _log[Commit].Command.Length;
            _retention.OnApplied(_log[Commit]);
            outbox.Emit(new VsrEffect.Apply(_log[Commit]));
        }

        var slowest = Commit;
        for (var i = 0; IsPrimary && i < _backups.Length; i++)
            if (i != config.Self) slowest = Math.Min(slowest, _backups[i].Match);
        _retention.Trim(_log, Commit, slowest);
    }

    private void Send(int to, VsrMessage message, bool afterPersist, Outbox<VsrEffect> outbox,
        [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        outbox.Emit(new VsrEffect.Send(config.Replicas[to], message, afterPersist), file, line);

    private void Broadcast(VsrMessage message, bool afterPersist, Outbox<VsrEffect> outbox,
        [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        for (var peer = 0; peer < config.Replicas.Count; peer++)
            if (peer != config.Self) Send(peer, message, afterPersist, outbox, file, line);
    }

    private WallTime StampAt(long op) => op == _log.Base.Op ? _log.BaseStamp : _log[op].Stamp;

    private int IndexOf(NodeId node)
    {
        for (var i = 0; i < config.Replicas.Count; i++)
            if (config.Replicas[i] == node) return i;
        return -1;
    }

    private Instant ResendAfter(Instant now, Duration wait) =>
        now + wait + new Duration(_rng.Below((wait.Nanoseconds / 4) + 1));
}

/// <summary>A replica's part of a snapshot, besides the state and the tail of the log.</summary>
public sealed record VsrSnapshotHead(
    long View,
    long LastNormalView,
    long Incarnation,
    long DiskLife,
    bool IsDiskLost,
    LogPosition Position,
    WallTime Stamp,
    IReadOnlyList<KeyValuePair<int, long>> PeerIncarnations)
{
    /// <inheritdoc cref="VsrDurable.History"/>
    public ClusterHistory? History { get; init; }
}
