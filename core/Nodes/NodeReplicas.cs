using System.Diagnostics;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>The state that a node keeps in its ledger groups.</summary>
internal interface IReplicatedState
{
    /// <summary>The group's state, as a snapshot keeps it.</summary>
    ReadOnlyMemory<byte> StateOf(int group);

    /// <summary>The same state, to be encoded later.</summary>
    FrozenState Freeze(int group);

    /// <summary>Takes a group's state from a snapshot. Returns why it cannot be read; null if it
    /// can.</summary>
    string? Restore(int group, ReadOnlyMemory<byte> state);

    /// <summary>Takes a committed entry. Returns why it cannot be read; null if it can.</summary>
    string? Apply(LogEntry entry, Turn turn);

    /// <summary>This node leads the group from now on.</summary>
    void Lead(int group, Turn turn);

    /// <summary>This node no longer leads the group. Entries that it proposed may be lost.</summary>
    void StopLeading(int group, Turn turn);

    /// <summary>The last entry of the group that has changed its files of ended jobs.</summary>
    long GetFilesOp(int group) => 0;

    /// <summary>Whether this node lacks a file of the group that the peer may have.</summary>
    bool LacksFiles(int group, NodeId peer) => false;

    MissingFiles CountMissingFiles(Instant now) => default;
}

/// <summary>A node's part in its ledger groups: it proposes entries, hands over committed ones, and knows
/// which groups this node leads.</summary>
[Fingerprinted]
internal sealed partial class NodeReplicas(
    NodeId id, IReadOnlyList<NodeId> members, LedgerReplicas replicas, int snapshotEveryRecords)
{
    /// <summary>How long a node stays ready without a quorum. A change of leaders takes less.</summary>
    private static readonly Duration QuorumGrace = Duration.FromSeconds(5);

    // A field, because the fingerprint leaves out the objects that the constructor was given.
    private readonly LedgerReplicas _replicas = replicas;
    private readonly Outbox<ReplicaEffect> _effects = new();

    // The groups that this node leads, with the view. The view is the fence of its commands.
    private readonly SortedMap<int, long> _led = [];
    private readonly DiskWatch _disk = new();
    private readonly Substitutes _substitutes = new(replicas);
    private readonly CatchUp _catchUp = new(replicas);
    private readonly LostQuorum _lostQuorum = new(id, replicas);
    private bool _lacksRoom;
    private bool _isSnapshotStoring;
    private bool _isLeadershipNews;
    private Instant? _inQuorumAt;

    /// <summary>Stamps proposed entries.</summary>
    public StampClock Clock { get; } = new();

    /// <summary>The process's start.</summary>
    public BootId Boot { get; private set; }

    /// <summary>Why this node cannot read its log. It then knows nothing of its promises, and refuses
    /// everything.</summary>
    public string? Fault { get; private set; }

    /// <inheritdoc cref="Message.ReplicaHeartbeat.Misses"/>
    public IReadOnlyList<string> Misses { get; set; } = [];

    public OwnCrashes Crashes { get; } = new();

    public NodeHistory History => field ??= new(id, members, _replicas, _effects);

    public BulkPacer Bulk { get; } = new(replicas);

    /// <inheritdoc cref="NodeReport.NeedsRepair"/>
    public string? Repair { get; private set; }

    public Instant NextDeadline => Instant.Sooner(_replicas.NextDeadline, _disk.NextDeadline);

    /// <summary>This node's replicas, one for each of its groups.</summary>
    public IReadOnlyCollection<VsrReplica> Groups => _replicas.Groups;

    /// <summary>The groups that this node leads.</summary>
    public IReadOnlyCollection<int> Led => _led.Keys;

    /// <summary>Entries that this node proposed as a leader and that are not committed yet.</summary>
    public long InFlight => _led.Keys.Sum(_replicas.InFlight);

    public bool Leads(int group) => _led.ContainsKey(group);

    /// <summary>The fence of commands about a group; 0 while this node does not lead it.</summary>
    public long FenceOf(int group) => _led.GetValueOrDefault(group);

    /// <summary>Whether no other node can lead the group now. Without this, another one may know
    /// more.</summary>
    public bool HasLease(int group, Instant now) => _replicas.HasLease(group, now);

    /// <summary>Whether the group's entry was committed before this node led the group.</summary>
    public bool WasCommittedBefore(int group, long op) => _replicas.WasCommittedBefore(group, op);

    /// <summary>Who leads the group, as far as this node knows; null if it does not keep the group.</summary>
    public NodeId? LeaderOf(int group) => _replicas.IsMember(group) ? _replicas.PrimaryOf(group) : null;

    /// <summary>Whether this node keeps all its groups alone.</summary>
    public bool HasNoPeers => _replicas.Peers.Count == 0;

    /// <inheritdoc cref="LedgerReplicas.HasSubstitutes"/>
    public bool HasSubstitutes => _replicas.HasSubstitutes;

    /// <inheritdoc cref="LedgerReplicas.IsDraining"/>
    public bool IsDraining => _replicas.IsDraining;

    /// <summary>Whether a quorum of the group has room on its disks.</summary>
    public bool HasSpace(int group) => _replicas.HasSpace(group);

    /// <summary>Why a group accepts nothing new; null if it does.</summary>
    public string? WhyFull(int group)
    {
        if (_replicas.IsLogFull) return "the log is full, and no snapshot could shorten it";
        if (_replicas.Closing(group) is { } node) return $"{node} drains, and nobody can take its place";
        return FindDiskTrouble(group);
    }

    /// <summary>Which disks keep the group from committing; null if none do.</summary>
    public string? FindDiskTrouble(int group) => HasSpace(group) ? null : string.Concat(DiskAdvice);

    /// <summary>The nodes whose disks are full or hang, as far as this one knows.</summary>
    public IEnumerable<NodeId> FullDisks => _replicas.FullDisks;

    /// <summary>Whether its own disk hangs. For the ledgers that is the same as a full one.</summary>
    public bool DiskHangs => _disk.Hangs;

    /// <summary>Which disks store nothing and what to do: one sentence or none.</summary>
    public IEnumerable<string> DiskAdvice => FullDisks.ToList() switch
    {
        [] => [],
        [var self] when _lacksRoom => [$"the disk of {self} is full; free some space on it"],
        [var self] when DiskHangs => [$"the disk of {self} hangs; check its device"],
        var nodes => [$"the disk of {string.Join(", ", nodes)} is full or hangs; check it"],
    };

    /// <summary>The index of the next entry that this node proposes.</summary>
    public long NextOp(int group) => _replicas.NextOp(group);

    /// <summary>Recovers the groups from the log.</summary>
    public NodeVerdict Start(NodeInput.Started started, IReplicatedState state, Turn turn)
    {
        Boot = started.Boot;
        Crashes.Start(started, turn.Now);
        Clock.Observe(started.Wall, turn.Now);
        var log = started.Recovered;
        var verdict = Step(
            new ReplicaInput.Recovered(
                log.SnapshotLsn,
                log.Snapshot,
                [.. log.Records.Select(record => record.Payload)],
                started.Seed,
                log.NewLife),
            turn);
        if (verdict == ReplicaVerdict.Accepted) History.Start(started);
        // The first messages tell the node's mark, so they must wait for its record too.
        var effects = _effects.Effects.OrderBy(effect => effect is ReplicaEffect.Send).ToList();
        _effects.Clear();
        effects.ForEach(_effects.Emit);
        Settle(state, turn);
        if (verdict == ReplicaVerdict.Unreadable) Fault ??= "this release cannot read the log";
        if (Fault is not null) return NodeVerdict.Refused;

        Clock.NotBefore(_replicas.NewestStamp);
        turn.Tell(new TelemetryEvent.Recovered(log.SnapshotLsn, log.Records.Count));
        return NodeVerdict.Accepted;
    }

    public NodeVerdict Receive(NodeId from, Message message, Turn turn)
    {
        if (!History.Admit(from, message, turn)) return NodeVerdict.Refused;
        Bulk.OnReceived(from, message, turn.Now);
        if (message is Message.Replication told) _lostQuorum.OnReceived(from, told, turn.Now);
        var verdict = ReplicaTraffic.VerdictOf(Step(ReplicaTraffic.InputOf(from, message), turn));
        if (message is not Message.ReplicaHeartbeatAnswered answered) return verdict;
        if (verdict == NodeVerdict.Accepted && _replicas.AnsweredAt(from) is { } askedAt)
        {
            if (answered.Wall is { } wall) Clock.Hear(from, wall, askedAt, turn.Now);
            if (IsDraining) _substitutes.OnAnswered(from, answered.Holdings);
            Bulk.OnAnswered(from, answered.Sequence, turn.Now - askedAt, turn);
        }

        // The answer may have renewed the lease that reads wait for.
        _isLeadershipNews = true;
        if (_replicas.IsInQuorum(turn.Now)) _inQuorumAt = turn.Now;
        return verdict;
    }

    /// <summary>Why none of this node's ledger groups works; null if one does, or did a moment ago.</summary>
    public string? WhyNoQuorum(Instant now)
    {
        if (Fault is not null) return Fault;
        if (IsInQuorum(now)) return null;
        if (Repair is not null) return Repair;
        var silent = string.Join(", ", _replicas.Peers.Where(peer => !_replicas.Answers(peer, now)));
        return silent.Length > 0
            ? $"no answer from {silent}"
            : "its ledger has no leader, or it still fetches its data";
    }

    /// <summary>A node is ready with a quorum, once it has copied what the others have for it.</summary>
    public string? WhyNotReady(Instant now) =>
        WhyNoQuorum(now) is { } why ? $"{id} reaches no quorum: {why}"
        : _catchUp.FirstCopy is { } lack ? $"{id} is catching up: {lack}"
        : null;

    /// <inheritdoc cref="CatchUp.FindLack"/>
    public string? FindLack(Instant now) => _catchUp.FindLack(now);

    /// <inheritdoc cref="LedgerReplicas.Answers"/>
    public bool Answers(NodeId node, Instant now) => _replicas.Answers(node, now);

    /// <inheritdoc cref="LedgerReplicas.AnsweredAt"/>
    public Instant? AnsweredAt(NodeId peer) => _replicas.AnsweredAt(peer);

    public void Tick(Turn turn)
    {
        Step(new ReplicaInput.Tick(), turn);
        _lostQuorum.Look(turn.Now);
        var advice = History.FindAdvice(turn.Now) ?? _lostQuorum.Advice;
        if (advice is not null && advice != Repair) turn.Tell(new TelemetryEvent.RepairNeeded(advice));
        Repair = advice;
    }

    public NodeVerdict OnDurable(NodeInput.Durable durable, Turn turn)
    {
        if (durable.Lsn <= _replicas.PersistedLsn) return NodeVerdict.Duplicate;
        Step(new ReplicaInput.Persisted(durable.Lsn), turn);
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnSnapshotDurable()
    {
        _isSnapshotStoring = false;
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnDiskSpaceChanged(NodeInput.DiskSpaceChanged disk, Turn turn)
    {
        _lacksRoom = disk.IsFull;
        return ReplicaTraffic.VerdictOf(ReportDisk(turn));
    }

    /// <summary>The node wants to lead nothing, or takes that back.</summary>
    public void Drain(bool isDraining, Turn turn)
    {
        if (isDraining && !IsDraining) _substitutes.Begin();
        Step(new ReplicaInput.DrainChanged(isDraining), turn);
    }

    /// <inheritdoc cref="LedgerReplicas.SuccessorsIn"/>
    public IEnumerable<NodeId> SuccessorsIn(int group, Instant now) => _replicas.SuccessorsIn(group, now);

    /// <inheritdoc cref="ReplicaInput.Resigned"/>
    public void Resign(int group, Turn turn) => Step(new ReplicaInput.Resigned(group), turn);

    /// <summary>What keeps a draining node from stopping.</summary>
    /// <param name="work">The jobs or slots that are open here.</param>
    public DrainRest RestOf(DrainRest work, IReplicatedState state, Instant now)
    {
        if (!_replicas.HasSubstitutes) return work;
        var awaited = _replicas.Awaited;
        if (awaited.FirstOrDefault(_replicas.Drains) is var twin && twin != default)
            return new($"{twin} drains too, and the others are too few; undo one drain", IsWork: false);
        if (awaited.Count > 0)
            return new($"the others cannot work without it until {string.Join(", ", awaited)} is up", false);
        if (_led.Count > 0) return new("it still hands over what it leads", IsWork: true);
        return _substitutes.ListAwaited(state, now) is [_, ..] lacking
            ? new($"it waits until {string.Join(", ", lacking)} has all of its data", IsWork: false)
            : DrainRest.None;
    }

    /// <summary>Another member seems to be dead, or is alive after all.</summary>
    public void Suspect(NodeId member, bool isSuspect, Turn turn) =>
        Step(new ReplicaInput.Suspected(member, isSuspect), turn);

    /// <summary>The connection to a node broke.</summary>
    public void OnPeerLost(NodeId peer, Turn turn) => Step(new ReplicaInput.Disconnected(peer), turn);

    /// <summary>Proposes an entry. False if too many are waiting for the disk, or another node
    /// leads.</summary>
    public bool Propose(int group, ReadOnlyMemory<byte> command, Turn turn) =>
        Step(new ReplicaInput.Proposed(group, command, Clock.Stamp(turn.Now)), turn)
        == ReplicaVerdict.Accepted;

    /// <summary>Whether leaders or leases may have changed since the last call.</summary>
    public bool TakeLeadershipNews()
    {
        var isNews = _isLeadershipNews;
        _isLeadershipNews = false;
        return isNews;
    }

    /// <summary>Handles everything that the replicas made due.</summary>
    public void Settle(IReplicatedState state, Turn turn)
    {
        // Applying an entry may propose others, which are added to this list.
        for (var i = 0; i < _effects.Count; i++) Route(_effects[i], state, turn);
        _effects.Clear();

        var isWaiting = _replicas.AppendedLsn > _replicas.PersistedLsn && !_lacksRoom;
        if (!_disk.Observe(_replicas.PersistedLsn, isWaiting, turn.Now)) return;
        turn.Tell(new TelemetryEvent.DiskHangChanged(DiskHangs));
        ReportDisk(turn);
        Settle(state, turn);
    }

    /// <summary>Ends a step. It saves the state, if enough was written since the last time. The log before
    /// that is no longer needed.</summary>
    public void EndStep(IReplicatedState state, Turn turn)
    {
        _catchUp.Look(state, IsInQuorum(turn.Now), turn.Now);
        if (_isSnapshotStoring || !_replicas.IsSnapshotDue(snapshotEveryRecords)) return;
        var states = new SortedMap<int, FrozenState>();
        foreach (var replica in _replicas.Groups) states.Add(replica.Group, state.Freeze(replica.Group));
        Step(new ReplicaInput.StateCaptured(states), turn);
        Settle(state, turn);
    }

    public void CheckInvariants()
    {
        _replicas.CheckInvariants();
        Invariant.Holds(_effects.Count == 0);
        foreach (var (group, view) in _led)
            Invariant.Holds(_replicas.Leads(group) && _replicas.ViewOf(group) == view);
    }

    private bool IsInQuorum(Instant now) => HasNoPeers || now - _inQuorumAt < QuorumGrace;

    private ReplicaVerdict Step(ReplicaInput input, Turn turn) => _replicas.Step(input, turn.Now, _effects);

    private ReplicaVerdict ReportDisk(Turn turn) =>
        Step(new ReplicaInput.DiskSpaceChanged(_lacksRoom || DiskHangs), turn);

    private void Route(ReplicaEffect effect, IReplicatedState state, Turn turn)
    {
        switch (effect)
        {
            case ReplicaEffect.Append or ReplicaEffect.Send or ReplicaEffect.SendHeartbeat:
                ReplicaTraffic.CarryOut(effect, this, turn);
                break;
            case ReplicaEffect.AnswerHeartbeat answer:
                turn.Send(answer.To, new Message.ReplicaHeartbeatAnswered(answer.Sequence, answer.Following)
                {
                    Wall = Clock.OwnAt(turn.Now),
                    Holdings = _substitutes.Tell(answer.To, state),
                });
                break;
            case ReplicaEffect.Apply apply:
                Fault ??= state.Apply(apply.Entry, turn);
                break;
            case ReplicaEffect.Restore restore:
                Fault ??= state.Restore(restore.Group, restore.State);
                break;
            case ReplicaEffect.Store store:
                _isSnapshotStoring = true;
                turn.Outbox.Emit(new NodeEffect.Snapshot(store.Lsn, store.Snapshot));
                break;
            case ReplicaEffect.TellTooLarge large:
                turn.Tell(new TelemetryEvent.SnapshotTooLarge(large.Bytes, LedgerReplicas.SnapshotBytesMax));
                break;
            case ReplicaEffect.CaptureGroup capture:
                Step(
                    new ReplicaInput.GroupCaptured(
                        capture.Group, capture.Asked, state.StateOf(capture.Group)),
                    turn);
                break;
            case ReplicaEffect.ViewStarted { IsPrimary: true } started:
                Lead(started.Group, started.View, state, turn);
                break;
            case ReplicaEffect.ViewStarted:
                _isLeadershipNews = true;
                break;
            case ReplicaEffect.ViewLeft left:
                StopLeading(left.Group, state, turn);
                break;
            default:
                throw new UnreachableException($"unrouted {effect}");
        }
    }

    private void Lead(int group, long view, IReplicatedState state, Turn turn)
    {
        if (Fault is not null) return;
        _led[group] = view;
        _isLeadershipNews = true;
        Clock.NotBefore(_replicas.NewestStamp);
        turn.Tell(new TelemetryEvent.GroupLed(group, view, IsLed: true));
        state.Lead(group, turn);
    }

    private void StopLeading(int group, IReplicatedState state, Turn turn)
    {
        _isLeadershipNews = true;
        if (!_led.Remove(group, out var view)) return;
        if (IsDraining) _substitutes.OnLeadLost(group);
        turn.Tell(new TelemetryEvent.GroupLed(group, view, IsLed: false));
        state.StopLeading(group, turn);
    }
}
