using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>Notices a ledger group that has too few intact copies to recover the others.</summary>
[Fingerprinted]
internal sealed partial class LostQuorum(NodeId self, LedgerReplicas replicas)
{
    /// <summary>A member asks for its data several times within this time.</summary>
    private static readonly Duration AskedWithin = Duration.FromSeconds(2);

    /// <summary>Members that start together need a moment to find each other.</summary>
    private static readonly Duration Patience = Duration.FromSeconds(5);

    /// <summary>The others may take a lease to give up the process that this one replaces.</summary>
    private static readonly Duration SilencePatience = Duration.FromSeconds(20);

    private readonly SortedMap<(int Group, NodeId Member), Instant> _askedAt = [];
    private Instant? _since;
    private Instant? _firstAt;

    /// <summary>What to do; null unless a quorum has been missing for a while.</summary>
    public string? Advice { get; private set; }

    public void OnReceived(NodeId from, Message.Replication told, Instant now)
    {
        foreach (var (group, message) in told.Messages)
            if (message is VsrMessage.Recovery && replicas.IsMember(group)) _askedAt[(group, from)] = now;
    }

    public void Look(Instant now)
    {
        _firstAt ??= now;
        foreach (var old in _askedAt.Where(asked => now - asked.Value >= AskedWithin).ToList())
            _askedAt.Remove(old.Key);
        var advice = replicas.Groups.Select(one => FindAdvice(one, now)).OfType<string>().FirstOrDefault();
        _since = advice is null ? null : _since ?? now;
        Advice = now - _since >= Patience ? advice : null;
    }

    private string? FindAdvice(VsrReplica replica, Instant now)
    {
        var isLost = replica.Status == VsrStatus.LostDisk;
        if (!isLost && _askedAt.Count == 0) return null;
        var others = replicas.ListOthers(replica.Group).ToList();
        var lost = others.FindAll(member => _askedAt.ContainsKey((replica.Group, member)));
        var left = others.Except(lost).ToList();
        (isLost ? lost : left).Add(self);
        if (left.Count >= replica.Quorum)
        {
            var silent = left.FindAll(member => !replicas.Answers(member, now));
            return isLost && left.Count - silent.Count < replica.Quorum && now - _firstAt >= SilencePatience
                ? $"{self} has lost its data, and cannot copy it: {Join(silent)} do not answer. If most "
                    + "copies are gone for good, back up what is left and run 'hyperscale restore'"
                : null;
        }

        return $"{Join(lost)} have lost their data, and too few copies are left. " + (left is []
            ? "Run 'hyperscale restore' with a backup, or 'hyperscale init' on empty directories"
            : $"Back up {Join(left)}, and run 'hyperscale restore'");
    }

    private static string Join(List<NodeId> nodes) => string.Join(", ", nodes.Order());
}
