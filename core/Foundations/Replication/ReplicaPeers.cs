using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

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

    /// <summary>A node asks for a lease of this term plus two round trips, up to <see cref="LeaseTerm"/>. The
    /// others wait only for that lease when its process ends. Null for always the whole term.</summary>
    public Duration? LeaseTermMin { get; init; }
}

/// <summary>A view in which the sender follows the receiver.</summary>
/// <param name="Committed">The sender has committed entries up to this op.</param>
/// <param name="WantsExit">Whether it asked to leave the view, or may have before a restart. Then it supports
/// no lease.</param>
[Encoded]
public readonly partial record struct FollowedView(
    [Field(1, Max = GroupMessage.GroupsMax - 1)] int Group,
    [Field(2)] long View,
    [Field(3)] long Committed,
    [Field(4, Presence.Optional)] bool WantsExit);

/// <summary>The nodes that share ledger groups: when each was heard, and until when it follows this node. One
/// heartbeat between two nodes covers all their groups.</summary>
[Fingerprinted]
internal sealed partial class ReplicaPeers
{
    /// <summary>How many sent heartbeats are remembered.</summary>
    private const int HeartbeatsMax = 64;

    private readonly SortedMap<NodeId, Peer> _peers = [];
    private readonly SortedMap<long, (Instant At, Duration Term)> _sent = [];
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
        foreach (var (node, peer) in _peers)
        {
            peer.HeardAt = now;
            Promise(node, _times.LeaseTerm, now);
        }
    }

    /// <summary>Sends a heartbeat at this time, because a new leader gets its lease with the next
    /// heartbeat.</summary>
    public void HeartbeatAt(Instant now)
    {
        if (_peers.Count > 0) _heartbeatAt = Instant.Sooner(_heartbeatAt, now);
    }

    /// <summary>Whether heartbeats are due. They get the number <paramref name="sequence"/>, and ask for a
    /// lease of <paramref name="term"/>.</summary>
    public bool TryHeartbeat(Instant now, out long sequence, out Duration term)
    {
        (sequence, term) = (0, _times.LeaseTerm);
        if (_heartbeatAt > now) return false;
        sequence = ++_sequence;
        _heartbeatAt = now + _times.HeartbeatInterval;
        var needed = _times.LeaseTermMin + (_peers.Values.Max(peer => peer.RoundTrip) * 2);
        if (needed < term) term = needed.Value;
        _sent.Add(sequence, (now, term));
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

    /// <summary>This node does not suspect the peer before its lease has ended.</summary>
    public void Promise(NodeId to, Duration lease, Instant now)
    {
        var peer = _peers[to];
        peer.PromisedUntil = Instant.Later(peer.PromisedUntil, now + lease + (lease / 5));
    }

    /// <summary>The peer gets its lease although it drains or has a full disk.</summary>
    public void Spare(NodeId node) => _peers[node].SparedUntil = _peers[node].PromisedUntil;

    /// <summary>Whether such a lease may still last.</summary>
    public bool IsSpared(NodeId node, Instant now) => now < _peers[node].SparedUntil;

    /// <summary>The connection to the peer broke, as it does when its process ends.</summary>
    public void Disconnect(NodeId node, Instant now) => _peers[node].DisconnectedAt = now;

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

    /// <summary>When this node sent the newest heartbeat that the other answered; null if there is
    /// none.</summary>
    public Instant? AnsweredAt(NodeId node) =>
        _peers.TryGetValue(node, out var peer) && peer.SupportedAt.Nanoseconds != long.MinValue
            ? peer.SupportedAt
            : null;

    public bool Answers(NodeId node, Instant now) => now - AnsweredAt(node) < _times.SuspectAfter;

    public bool IsUp(NodeId node) => !IsSilent(node) && !IsDiskFull(node) && !IsDraining(node);

    /// <summary>How many peers among these nodes answer, and have room on their disks.</summary>
    public int CountStoring(IEnumerable<NodeId> nodes) =>
        nodes.Count(node => _peers.ContainsKey(node) && !IsSilent(node) && !IsDiskFull(node));

    /// <summary>Whether the peer is up and has the log of this view, also if it wants to leave it.</summary>
    public bool MayLead(NodeId node, int group, long view, Instant now) => IsUp(node) && Answers(node, now)
        && _peers[node].Following.Any(one => one.Group == group && one.View == view);

    /// <summary>Ends all leases of this node. Heartbeats sent before now no longer renew them.</summary>
    public void EndLeases()
    {
        _sent.Clear();
        foreach (var peer in _peers.Values) peer.Following = [];
    }

    /// <summary>Records how long the peer follows this node in its groups.</summary>
    public ReplicaVerdict Support(
        NodeId from, long sequence, IReadOnlyList<FollowedView> following, Instant now)
    {
        if (!_sent.TryGetValue(sequence, out var sent)) return ReplicaVerdict.Unexpected;
        var (peer, sentAt) = (_peers[from], sent.At);
        if (sentAt < peer.SupportedAt) return ReplicaVerdict.Stale;
        (peer.SupportedAt, peer.SupportedUntil, peer.RoundTrip) = (sentAt, sentAt + sent.Term, now - sentAt);
        peer.Following = following;
        return ReplicaVerdict.Accepted;
    }

    /// <summary>Whether a quorum of members, this node included, lets the primary answer reads
    /// alone.</summary>
    public bool HasLease(int group, long view, IReadOnlyList<NodeId> members, Instant now)
    {
        var supporters = 1;
        for (var i = 0; i < members.Count; i++)
            if (_peers.TryGetValue(members[i], out var peer) && peer.Supports(group, view, now)) supporters++;
        return supporters > members.Count / 2;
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

    private Instant SuspectAt(Peer peer)
    {
        if (peer.IsSuspect) return Instant.Never;
        // A broken connection counts until the peer answers a later heartbeat.
        var isGone = peer.IsThoughtDead || peer.DisconnectedAt >= peer.SupportedAt;
        var wait = isGone ? _times.HeartbeatInterval : _times.SuspectAfter;
        return Instant.Later(peer.HeardAt + wait, peer.PromisedUntil);
    }

    private sealed class Peer
    {
        public Instant HeardAt { get; set; } = Instant.Never;

        /// <summary>When the newest answered heartbeat was sent.</summary>
        public Instant SupportedAt { get; set; } = new(long.MinValue);

        /// <summary>The end of the lease that this heartbeat asked for.</summary>
        public Instant SupportedUntil { get; set; }

        /// <summary>How long its answer took.</summary>
        public Duration RoundTrip { get; set; }

        /// <summary>Until when the peer may have a lease that this node supports.</summary>
        public Instant PromisedUntil { get; set; } = new(long.MinValue);

        public Instant SparedUntil { get; set; } = new(long.MinValue);

        public Instant? DisconnectedAt { get; set; }

        public IReadOnlyList<FollowedView> Following { get; set; } = [];

        public bool IsSuspect { get; set; }

        public bool IsThoughtDead { get; set; }

        public bool IsDiskFull { get; set; }

        public bool IsDraining { get; set; }

        public bool Supports(int group, long view, Instant now) => now < SupportedUntil
            && Following.Any(one => one.Group == group && one.View == view && !one.WantsExit);
    }
}
