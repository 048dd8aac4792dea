using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>All replicas of a node, one for each of its ledger groups. They share the node's log, its timer
/// and its messages.</summary>
/// <remarks>A group without uncommitted entries needs no messages and no timer.</remarks>
[Fingerprinted]
public sealed partial class LedgerReplicas : IMachine<ReplicaInput, ReplicaEffect, ReplicaVerdict>
{
    /// <summary>Proposals are refused if this many records wait for the disk.</summary>
    public const int InFlightMax = 65_536;

    // Stands for a group while only a part of a large record was written. The replica learns of the record
    // with its last part.
    private const int PartOfRecord = -1;

    private readonly SortedMap<int, VsrReplica> _replicas = [];
    [NotInFingerprint("a setting")]
    private readonly SortedMap<int, IReadOnlyList<NodeId>> _members = [];
    private readonly NodeId _self;
    [NotInFingerprint("a setting")]
    private readonly ReplicaLimits _limits;
    private readonly ReplicaPeers _peers;
    [NotInFingerprint("follows from _replicas")]
    private readonly VsrReplica?[] _byGroup;
    [NotInFingerprint("follows from _replicas")]
    private readonly long[] _persisted;
    private readonly Queue<(long Lsn, int Group)> _inFlight = new();
    [NotInFingerprint("follows from _replicas")]
    private readonly DeadlineQueue<int> _deadlines = new();
    private readonly Outbox<VsrEffect> _fromGroup = new();
    [NotInFingerprint("only used within a step")]
    private readonly ReplicaSends _sends = new();
    [NotInFingerprint("only used within a step")]
    private readonly FieldWriter _writer = new();

    /// <param name="self">This node.</param>
    /// <param name="groups">The groups of this node, each with its members, first leader first.</param>
    /// <param name="times">Times of failure detection and leases.</param>
    public LedgerReplicas(
        NodeId self,
        IEnumerable<(int Group, IReadOnlyList<NodeId> Replicas)> groups,
        ReplicaTimes times,
        ReplicaLimits? limits = null)
    {
        (_self, _limits) = (self, limits ?? ReplicaLimits.Default);
        var all = groups.ToList();
        foreach (var (group, replicas) in all)
        {
            var config = VsrConfig.Default(group, replicas, replicas.ToList().IndexOf(self));
            Invariant.Holds(config.Self >= 0);
            _replicas.Add(group, new VsrReplica(_limits.ShareOf(config, all.Count)));
            _members.Add(group, replicas);
        }

        var groupMax = _replicas.Keys.DefaultIfEmpty(-1).Max();
        _byGroup = new VsrReplica?[groupMax + 1];
        foreach (var (group, replica) in _replicas) _byGroup[group] = replica;
        _persisted = new long[groupMax + 1];
        var peers = _members.Values.SelectMany(members => members).Where(member => member != self);
        _peers = new ReplicaPeers(peers, times);
    }

    public IReadOnlyCollection<VsrReplica> Groups => _replicas.Values;

    /// <summary>Null if the log has none yet.</summary>
    public ClusterHistory? History { get; private set; }

    /// <summary>LSN of the newest appended record.</summary>
    public long AppendedLsn { get; private set; }

    /// <summary>LSN of the newest record on disk.</summary>
    public long PersistedLsn { get; private set; }

    /// <inheritdoc/>
    public Instant NextDeadline =>
        Instant.Sooner(_draftAt, Instant.Sooner(_deadlines.NextDeadline, _peers.NextDeadline));

    /// <summary>The nodes that share a group with this one.</summary>
    public IReadOnlyCollection<NodeId> Peers => _peers.Nodes;

    public bool IsMember(int group) =>
        group >= 0 && group < _byGroup.Length && _byGroup[group] is not null;

    /// <summary>Whether this node leads the group and has applied everything that was committed before. Only
    /// then is its ledger current, and it accepts proposals.</summary>
    public bool Leads(int group) => IsMember(group) && _byGroup[group]!.HasCommittedInView;

    /// <summary>Whether no other node can have started to lead the group, so that this node may answer reads
    /// alone. This assumes that clock rates differ by less than a tenth. Commits do not depend on
    /// it.</summary>
    public bool HasLease(int group, Instant now) =>
        Leads(group) && _peers.HasLease(group, ViewOf(group), _members[group], now);

    /// <summary>The newest known view of the group. It is the fence of commands.</summary>
    public long ViewOf(int group) => _byGroup[group]!.View;

    /// <summary>The leader of the newest known view.</summary>
    public NodeId PrimaryOf(int group) => _byGroup[group]!.Primary;

    /// <summary>The op of the next proposal in a group that this node leads.</summary>
    public long NextOp(int group) => _byGroup[group]!.Op + 1;

    /// <summary>How many proposals are not committed, in a group that this node leads.</summary>
    public long InFlight(int group) => _byGroup[group]!.Op - _byGroup[group]!.Commit;

    /// <summary>The newest stamp in the logs of all groups.</summary>
    public WallTime NewestStamp =>
        _replicas.Values.Select(replica => replica.Log.LastStamp).DefaultIfEmpty(new WallTime(0)).Max();

    /// <inheritdoc/>
    public ReplicaVerdict Step(ReplicaInput input, Instant now, Outbox<ReplicaEffect> outbox)
    {
        var verdict = input switch
        {
            ReplicaInput.Recovered recovered => OnRecovered(recovered, now, outbox),
            ReplicaInput.Proposed proposed => OnProposed(proposed, now, outbox),
            ReplicaInput.Received received => OnReceived(received, now, outbox),
            ReplicaInput.Persisted persisted => OnPersisted(persisted, now, outbox),
            ReplicaInput.HeartbeatReceived heartbeat => OnHeartbeat(heartbeat, now, outbox),
            ReplicaInput.HeartbeatAnswered answered => OnHeartbeatAnswered(answered, now, outbox),
            ReplicaInput.Suspected suspected => OnSuspected(suspected, now, outbox),
            ReplicaInput.Disconnected lost => OnDisconnected(lost, now, outbox),
            ReplicaInput.DiskSpaceChanged changed => OnDiskSpaceChanged(changed, now, outbox),
            ReplicaInput.DrainChanged changed => OnDrainChanged(changed, now, outbox),
            ReplicaInput.Resigned resigned => OnResigned(resigned.Group, now, outbox),
            ReplicaInput.GroupCaptured captured => OnGroupCaptured(captured, now, outbox),
            ReplicaInput.StateCaptured captured => OnStateCaptured(captured, now, outbox),
            ReplicaInput.Tick => OnTick(now, outbox),
            _ => throw new UnreachableException($"unhandled {input}"),
        };
        _sends.Flush(_limits.BatchBytesMax, IsDiskFull, outbox);
        return verdict;
    }

    /// <summary>Appends the history, so that it is on disk before any later promise.</summary>
    public void Store(ClusterHistory history, Outbox<ReplicaEffect> outbox)
    {
        History = history;
        Append(_replicas.KeyMin, new VsrRecord.HistoryKnown(history), outbox);
    }

    /// <summary>Sends the next heartbeats at this time, or earlier.</summary>
    public void SendHeartbeatsBy(Instant at) => _peers.HeartbeatAt(at);

    /// <inheritdoc/>
    public void CheckInvariants()
    {
        foreach (var replica in _replicas.Values) replica.CheckInvariants();
        Invariant.Holds(_inFlight.Count == AppendedLsn - PersistedLsn);
    }

    private ReplicaVerdict OnRecovered(
        ReplicaInput.Recovered recovered, Instant now, Outbox<ReplicaEffect> outbox)
    {
        Invariant.Holds(AppendedLsn == 0);
        if (DurableOf(recovered) is not { } durables) return ReplicaVerdict.Unreadable;
        AppendedLsn = recovered.SnapshotLsn + recovered.Records.Count;
        PersistedLsn = AppendedLsn;
        (_snapshotLsn, _snapshotBytes) = (recovered.SnapshotLsn, recovered.Snapshot.Length);
        _bytesSinceSnapshot = recovered.Records.Sum(record => (long)record.Length);
        _logBytes = _bytesSinceSnapshot;
        History = durables.Values.FirstOrDefault()?.History;
        _peers.Begin((long)(Rng.Draw(recovered.Seed, "replica-heartbeats", _self.Name) >> 2), now);
        foreach (var group in _replicas.Keys)
        {
            var durable = durables.GetValueOrDefault(group) ?? new VsrDurable();
            var input = new VsrInput.Recovered(durable, recovered.Seed, recovered.NewLife);
            StepGroup(group, input, now, outbox);
        }

        return ReplicaVerdict.Accepted;
    }

    /// <summary>Rebuilds the replicas from the snapshot and the records. Null if they do not match, or name a
    /// group of other nodes.</summary>
    private SortedMap<int, VsrDurable>? DurableOf(ReplicaInput.Recovered recovered)
    {
        var durables = LedgerCopies.Read(recovered.Snapshot, recovered.Records);
        return durables?.Keys.All(_replicas.ContainsKey) == true ? durables : null;
    }

    private ReplicaVerdict OnProposed(
        ReplicaInput.Proposed proposed, Instant now, Outbox<ReplicaEffect> outbox)
    {
        if (!Leads(proposed.Group)) return ReplicaVerdict.NotPrimary;
        if (_inFlight.Count >= InFlightMax) return ReplicaVerdict.Overloaded;
        Invariant.Holds(!proposed.Command.IsEmpty);
        var input = new VsrInput.Proposed(proposed.Command, proposed.Stamp);
        return StepGroup(proposed.Group, input, now, outbox) switch
        {
            VsrVerdict.Accepted => ReplicaVerdict.Accepted,
            VsrVerdict.Overloaded => ReplicaVerdict.Overloaded,
            _ => ReplicaVerdict.NotPrimary,
        };
    }

    private ReplicaVerdict OnReceived(
        ReplicaInput.Received received, Instant now, Outbox<ReplicaEffect> outbox)
    {
        if (!_peers.Contains(received.From)) return ReplicaVerdict.NotMember;
        Hear(received.From, now, outbox);
        var verdict = ReplicaVerdict.Accepted;
        foreach (var (group, message) in received.Messages)
        {
            if (!IsMember(group)) verdict = ReplicaVerdict.NotMember;
            else StepGroup(group, new VsrInput.Received(received.From, message), now, outbox);
        }

        return verdict;
    }

    private ReplicaVerdict OnPersisted(
        ReplicaInput.Persisted persisted, Instant now, Outbox<ReplicaEffect> outbox)
    {
        Invariant.Holds(persisted.Lsn >= PersistedLsn && persisted.Lsn <= AppendedLsn);
        PersistedLsn = persisted.Lsn;
        var touched = new SortedKeys<int>();
        while (_inFlight.TryPeek(out var append) && append.Lsn <= persisted.Lsn)
        {
            _inFlight.Dequeue();
            if (append.Group == PartOfRecord) continue;
            _persisted[append.Group]++;
            touched.Add(append.Group);
        }

        foreach (var group in touched)
            StepGroup(group, new VsrInput.Persisted(_persisted[group]), now, outbox);
        return ReplicaVerdict.Accepted;
    }

    private ReplicaVerdict OnTick(Instant now, Outbox<ReplicaEffect> outbox)
    {
        if (_peers.TryHeartbeat(now, out var sequence, out var lease))
        {
            foreach (var peer in _peers.Nodes)
                outbox.Emit(new ReplicaEffect.SendHeartbeat(peer, sequence, IsDiskFull, IsDraining, lease));
        }

        SuspectSilent(now, outbox);
        if (_draftAt <= now) ContinueSnapshot(_draft!, now, outbox);
        // A group may set a deadline that is already due; it is handled at the next tick.
        for (var turns = _replicas.Count; turns > 0 && _deadlines.TryPop(now, out var group); turns--)
            StepGroup(group, new VsrInput.Tick(), now, outbox);
        return ReplicaVerdict.Accepted;
    }

    private VsrVerdict StepGroup(int group, VsrInput input, Instant now, Outbox<ReplicaEffect> outbox)
    {
        var replica = _byGroup[group]!;
        _fromGroup.Clear();
        var verdict = replica.Step(input, now, _fromGroup);
        foreach (var effect in _fromGroup) Route(group, effect, now, outbox);
        _deadlines.Set(group, replica.NextDeadline);
        return verdict;
    }

    private void Route(int group, VsrEffect effect, Instant now, Outbox<ReplicaEffect> outbox)
    {
        switch (effect)
        {
            case VsrEffect.Persist persist:
                Append(group, persist.Record, outbox);
                break;
            case VsrEffect.Send send:
                _sends.Add(group, send);
                break;
            case VsrEffect.Apply { Entry: { IsNoop: false } e }:
                outbox.Emit(new ReplicaEffect.Apply(new LogEntry(group, e.Op, e.View, e.Stamp, e.Command)));
                break;
            case VsrEffect.Apply { Entry: var noop }:
                // The first entry of this node's view. Its commit also commits everything of earlier views.
                if (_byGroup[group] is not { IsPrimary: true } leader || leader.View != noop.View) break;
                _peers.HeartbeatAt(now);
                outbox.Emit(new ReplicaEffect.ViewStarted(group, noop.View, IsPrimary: true));
                break;
            case VsrEffect.Restore restore:
                outbox.Emit(new ReplicaEffect.Restore(group, restore.State));
                break;
            case VsrEffect.CaptureState capture:
                outbox.Emit(new ReplicaEffect.CaptureGroup(group, capture));
                break;
            case VsrEffect.ViewStarted { IsPrimary: true }:
                break;
            case VsrEffect.ViewStarted following:
                outbox.Emit(new ReplicaEffect.ViewStarted(group, following.View, IsPrimary: false));
                break;
            case VsrEffect.ViewLeft left:
                outbox.Emit(new ReplicaEffect.ViewLeft(group, left.View));
                break;
            default:
                throw new UnreachableException($"unrouted {effect}");
        }
    }

    private void Append(int group, VsrRecord record, Outbox<ReplicaEffect> outbox)
    {
        _writer.Clear();
        GroupRecord.Write(_writer, new GroupRecord(group, record));
        _bytesSinceSnapshot += _writer.Length;
        _logBytes += _writer.Length;
        var pieces = RecordPiece.Split(_writer.ToArray(), _limits.RecordBytesMax);
        for (var i = 0; i < pieces.Count; i++)
        {
            AppendedLsn++;
            var isAwaited = i == pieces.Count - 1 && record is not VsrRecord.HistoryKnown;
            _inFlight.Enqueue((AppendedLsn, isAwaited ? group : PartOfRecord));
            outbox.Emit(new ReplicaEffect.Append(pieces[i]));
        }
    }
}
