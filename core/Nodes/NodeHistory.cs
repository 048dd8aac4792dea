using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>Keeps a gate or manager apart from members of another <see cref="ClusterHistory"/>. So nodes that
/// were made anew never outvote or overwrite intact data.</summary>
/// <param name="members">The gates, or the managers of the datacenter.</param>
/// <param name="effects">Of the replicas.</param>
[Fingerprinted]
internal sealed partial class NodeHistory(
    NodeId self, IReadOnlyList<NodeId> members, LedgerReplicas replicas, Outbox<ReplicaEffect> effects)
{
    /// <summary>A member that is silent for this long has stopped.</summary>
    private static readonly Duration MetFor = Duration.FromSeconds(10);

    private readonly SortedMap<NodeId, (ClusterHistory History, Instant At)> _foreign = [];
    private long _drawn;
    private long _drawnAtLsn;

    public ClusterHistory Own => replicas.History ?? ClusterHistory.None;

    /// <summary>For messages that do not wait for the disk. After a crash, the node would draw another mark.
    /// </summary>
    public ClusterHistory Durable => replicas.PersistedLsn < _drawnAtLsn ? ClusterHistory.None : Own;

    /// <summary>Follows the recovery of the replicas.</summary>
    public void Start(NodeInput.Started started)
    {
        _drawn = StartDecision.DrawLife(started.Wall, Rng.Draw(started.Seed, "history"));
        if (replicas.History is not null || replicas.Groups.Count == 0) return;

        // A node that has lost its disk learns its earlier mark from the others.
        var mark = replicas.Groups.Any(replica => replica.IsDiskLost) ? 0
            : started.Recovered.LastLsn == 0 ? _drawn
            : ClusterHistory.Inherited;
        replicas.Store(CreateMark(self, mark), effects);
        _drawnAtLsn = replicas.AppendedLsn;
    }

    /// <summary>Whether a member's message may be used.</summary>
    public bool Admit(NodeId from, Message message, Turn turn)
    {
        if (!replicas.Peers.Contains(from)) return true;
        var told = message switch
        {
            Message.Replication replication => replication.History,
            Message.ReplicaHeartbeat beat => beat.History,
            _ => null,
        };
        if (told is null) return !IsForeign(from, turn.Now) && !StandsStill(turn.Now);
        if (!Own.Contradicts(told))
        {
            // A member that has just been made may not tell its mark yet.
            if (told.Members.Count > 0) _foreign.Remove(from);
            Learn(told);
            return !StandsStill(turn.Now);
        }

        _foreign[from] = (told, turn.Now);
        if (IsShutOut(turn.Now)) Join(told, turn);
        return !_foreign.ContainsKey(from);
    }

    /// <summary>At a manager: whether the gates are those whose jobs it has run so far.</summary>
    public bool AdmitGates(ClusterHistory? told)
    {
        if (told is null) return true;
        if (ClusterHistory.Compare(Own.Gates, told.Members).Any()) return false;
        Learn(new ClusterHistory([], told.Members));
        return true;
    }

    public bool IsForeign(NodeId node, Instant now) =>
        _foreign.TryGetValue(node, out var met) && now - met.At < MetFor;

    /// <summary>Whether it was made anew, and meets a member with the earlier data. Then it works with
    /// nobody, so that an operator can still keep that data.</summary>
    public bool StandsStill(Instant now) => _foreign.Count > 0 && _foreign.Any(met => IsForeign(met.Key, now)
        && Own.IsLaterThan(met.Value.History) && ListAnew(met.Value.History).Contains(self));

    /// <summary>Names the two histories and the command that mends them; null if there is only one.</summary>
    public string? FindAdvice(Instant now)
    {
        if (_foreign.Count == 0) return null;
        var met = _foreign.Keys.Where(node => IsForeign(node, now)).ToList();
        if (met.Count == 0) return null;

        var other = _foreign[met[0]].History;
        var anew = ListAnew(other);
        var made = $"'init' has made {string.Join(", ", anew)} anew";
        if (anew.Count * 2 < members.Count)
            return $"{made}, and the others have the earlier data. Stop what is new, and run 'hyperscale "
                + "recover' for it";
        var earlier = Own.IsLaterThan(other) ? met[0] : self;
        return $"{made}, and {earlier} has the earlier data. To keep that, back it up and run 'hyperscale "
            + $"restore'. To give it up, stop it and run 'hyperscale recover'";
    }

    private List<NodeId> ListAnew(ClusterHistory other) =>
    [
        .. ClusterHistory.Compare(Own.Members, other.Members).Where(place => place < members.Count)
            .Select(place => members[place]),
    ];

    /// <summary>Whether it has no entry to lose, and too few members could ever work with it.</summary>
    private bool IsShutOut(Instant now) => replicas.Groups.All(replica => replica.Op == 0
        && replicas.ListOthers(replica.Group).Count(other => !IsForeign(other, now)) + 1 < replica.Quorum);

    /// <summary>Does what <c>recover</c> does. In a group of two, the other member is in every quorum.
    /// </summary>
    private void Join(ClusterHistory told, Turn turn)
    {
        foreach (var replica in replicas.Groups.Where(_ => replicas.HasSubstitutes))
        {
            var later = new VsrMessage.LaterLife(0, 0, Math.Max(_drawn, replica.Incarnation + 1));
            var from = replicas.ListOthers(replica.Group).First();
            replicas.Step(new ReplicaInput.Received(from, [new(replica.Group, later)]), turn.Now, effects);
        }

        _foreign.Clear();
        replicas.Store(told, effects);
        turn.Tell(new TelemetryEvent.LossNoticed());
    }

    private void Learn(ClusterHistory told)
    {
        if (Own.Merge(told) is var merged && !merged.Equals(Own)) replicas.Store(merged, effects);
    }

    private ClusterHistory CreateMark(NodeId node, long mark) =>
        ClusterHistory.Of(members.TakeWhile(member => member != node).Count(), mark);
}
