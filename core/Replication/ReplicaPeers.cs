using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Replication;

/// <summary>Times of failure detection and leases.</summary>
/// <param name="HeartbeatInterval">Between two heartbeats to each node.</param>
/// <param name="SuspectAfter">After this time without a heartbeat, a node counts as dead.</param>
/// <param name="LeaseTerm">How long a primary may answer reads alone after sending a heartbeat that was
/// answered. It is clearly shorter than <see cref="SuspectAfter"/>, so that a follower leaves a view only
/// after its lease has ended, even if clock rates differ.</param>
public sealed record ReplicaTimes(Duration HeartbeatInterval, Duration SuspectAfter, Duration LeaseTerm)
{
    public static readonly ReplicaTimes Default = new(
        HeartbeatInterval: Duration.FromMilliseconds(500),
        SuspectAfter: Duration.FromMilliseconds(2500),
        LeaseTerm: Duration.FromSeconds(2));
}

/// <summary>A view in which the sender follows the receiver.</summary>
/// <param name="Committed">The sender has committed entries up to this op.</param>
/// <param name="WantsExit">Whether it asked to leave the view, or may have before a restart. Then it supports
/// no lease.</param>
public readonly record struct FollowedView(int Group, long View, long Committed, bool WantsExit);

/// <summary>The nodes that share ledger groups: when each was heard, and until when it follows this node. One
/// heartbeat between two nodes covers all their groups.</summary>
internal sealed class ReplicaPeers
{
    /// <summary>How many sent heartbeats are remembered.</summary>
    private const int HeartbeatsMax = 64;

    private readonly SortedMap<NodeId, Peer> _peers = [];
    private readonly SortedMap<long, Instant> _sent = [];
    private readonly ReplicaTimes _times;
    private long _sequence;
    private Instant _heartbeatAt = Instant.Never;

    public ReplicaPeers(IEnumerable<NodeId> peers, ReplicaTimes times)
    {
        _times = times;
        foreach (var peer in peers) _peers.TryAdd(peer, new Peer());
    }

    public IReadOnlyCollection<NodeId> Nodes => _peers.Keys;

    public bool Contains(NodeId node) => _peers.ContainsKey(node);

    public Instant NextDeadline
    {
        get
        {
            var next = _heartbeatAt;
            foreach (var peer in _peers.Values) next = Instant.Sooner(next, SuspectAt(peer));
            return next;
        }
    }

    /// <summary>All nodes count as just heard, so that missing ones are noticed after the usual
    /// time.</summary>
    /// <param name="firstSequence">Different after each restart, so that answers to old heartbeats are
    /// ignored.</param>
    public void Begin(long firstSequence, Instant now)
    {
        _sequence = firstSequence;
        if (_peers.Count > 0) _heartbeatAt = now;
        foreach (var peer in _peers.Values) peer.HeardAt = now;
    }

    /// <summary>Sends a heartbeat at this time, because a new leader gets its lease with the next
    /// heartbeat.</summary>
    public void HeartbeatAt(Instant now)
    {
        if (_peers.Count > 0) _heartbeatAt = Instant.Sooner(_heartbeatAt, now);
    }

    /// <summary>Whether heartbeats are due. They get the number <paramref name="sequence"/>.</summary>
    public bool TryHeartbeat(Instant now, out long sequence)
    {
        sequence = 0;
        if (_heartbeatAt > now) return false;
        sequence = ++_sequence;
        _heartbeatAt = now + _times.HeartbeatInterval;
        _sent.Add(sequence, now);
        if (_sent.Count > HeartbeatsMax) _sent.Remove(_sent.KeyMin);
        return true;
    }

    /// <summary>The peer was heard. True if it was suspected before.</summary>
    public bool Hear(NodeId from, Instant now)
    {
        var peer = _peers[from];
        peer.HeardAt = now;
        var wasSuspect = peer.IsSuspect;
        peer.IsSuspect = false;
        return wasSuspect;
    }

    /// <summary>Records whether the peer's disk is full and whether it drains; true if one of them
    /// changed.</summary>
    public bool Note(NodeId from, bool isDiskFull, bool isDraining)
    {
        var peer = _peers[from];
        var isNews = (peer.IsDiskFull, peer.IsDraining) != (isDiskFull, isDraining);
        (peer.IsDiskFull, peer.IsDraining) = (isDiskFull, isDraining);
        return isNews;
    }

    public bool IsDiskFull(NodeId node) => _peers[node].IsDiskFull;

    public bool IsDraining(NodeId node) => _peers[node].IsDraining;

    public bool IsSilent(NodeId node) => _peers[node].IsSuspect;

    /// <summary>Ends all leases of this node. Heartbeats sent before now no longer renew them.</summary>
    public void EndLeases()
    {
        _sent.Clear();
        foreach (var peer in _peers.Values) peer.Following = [];
    }

    /// <summary>Records how long the peer follows this node in its groups.</summary>
    public ReplicaVerdict Support(NodeId from, long sequence, IReadOnlyList<FollowedView> following)
    {
        if (!_sent.TryGetValue(sequence, out var sentAt)) return ReplicaVerdict.Unexpected;
        var peer = _peers[from];
        if (sentAt < peer.SupportedAt) return ReplicaVerdict.Stale;
        peer.SupportedAt = sentAt;
        peer.Following = following;
        return ReplicaVerdict.Accepted;
    }

    /// <summary>Until when a quorum of members, this node included, lets the primary answer reads
    /// alone.</summary>
    public Instant LeaseOf(int group, long view, NodeId self, IReadOnlyList<NodeId> members)
    {
        var quorum = (members.Count / 2) + 1;
        if (quorum == 1) return Instant.Never;
        var supports = new List<Instant>(members.Count);
        foreach (var member in members)
        {
            if (member == self || _peers[member] is not { } peer) continue;
            if (peer.Following.Any(one => one.Group == group && one.View == view && !one.WantsExit))
                supports.Add(peer.SupportedAt + _times.LeaseTerm);
        }

        if (supports.Count < quorum - 1) return new Instant(long.MinValue);
        supports.Sort();
        // This node always supports itself.
        return supports[^(quorum - 1)];
    }

    /// <summary>Takes the opinion of membership, which shortens the wait for a silent node.</summary>
    public void Judge(NodeId node, bool isDead)
    {
        if (_peers.TryGetValue(node, out var peer)) peer.IsThoughtDead = isDead;
    }

    /// <summary>Takes the next peer that was silent for too long.</summary>
    public bool TrySuspect(Instant now, out NodeId suspect)
    {
        suspect = default;
        foreach (var (node, peer) in _peers)
        {
            if (SuspectAt(peer) > now) continue;
            peer.IsSuspect = true;
            suspect = node;
            return true;
        }

        return false;
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(_sequence);
        fingerprint.Add(_heartbeatAt);
        foreach (var (sequence, at) in _sent)
        {
            fingerprint.Add(sequence);
            fingerprint.Add(at);
        }

        foreach (var (node, peer) in _peers)
        {
            fingerprint.Add(node);
            fingerprint.Add(peer.HeardAt);
            fingerprint.Add(peer.SupportedAt);
            fingerprint.Add(peer.IsSuspect);
            fingerprint.Add(peer.IsThoughtDead);
            fingerprint.Add(peer.IsDiskFull);
            fingerprint.Add(peer.IsDraining);
            foreach (var followed in peer.Following)
            {
                fingerprint.Add((long)followed.Group);
                fingerprint.Add(followed.View);
                fingerprint.Add(followed.Committed);
                fingerprint.Add(followed.WantsExit);
            }
        }
    }

    private Instant SuspectAt(Peer peer)
    {
        if (peer.IsSuspect) return Instant.Never;
        // Always wait until the peer's lease has ended.
        var wait = peer.IsThoughtDead ? _times.LeaseTerm + (_times.LeaseTerm / 5) : _times.SuspectAfter;
        return peer.HeardAt + wait;
    }

    private sealed class Peer
    {
        public Instant HeardAt { get; set; } = Instant.Never;

        /// <summary>When the newest answered heartbeat was sent.</summary>
        public Instant SupportedAt { get; set; } = new(long.MinValue);

        public IReadOnlyList<FollowedView> Following { get; set; } = [];

        public bool IsSuspect { get; set; }

        public bool IsThoughtDead { get; set; }

        public bool IsDiskFull { get; set; }

        public bool IsDraining { get; set; }
    }
}
