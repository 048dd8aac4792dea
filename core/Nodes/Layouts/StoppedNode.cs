using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Layouts;

/// <summary>What the data directory of a stopped gate or manager holds.</summary>
public sealed class StoppedNode
{
    private readonly long? _newLife;
    private readonly SortedMap<int, VsrDurable>? _replicas;

    private StoppedNode(string place, WalIdentity owner, IReadOnlyList<DiskFile> files)
    {
        (Place, Owner, Record) = (place, owner, LayoutFile.In(files));
        IsUnused = DiskIdentity.IsUnused(files);
        if (DiskCopy.Open(files, out var fault) is not var (_, log))
        {
            Damage = fault?.Message;
            return;
        }

        _newLife = log.NewLife;
        _replicas = LedgerCopies.Read(log.Snapshot, log.Records.Select(record => record.Payload));
        if (_replicas is null) Damage = "this release cannot read its log";
    }

    /// <summary>The directory's path.</summary>
    public string Place { get; }

    public WalIdentity Owner { get; }

    /// <summary>Null if the directory has not recorded its layout.</summary>
    public LayoutFile? Record { get; }

    /// <summary>Whether the node has never started.</summary>
    public bool IsUnused { get; }

    /// <summary>Why its log cannot be used; null if it can.</summary>
    public string? Damage { get; }

    public bool IsDamaged => _replicas is null;

    private ClusterHistory History =>
        _replicas?.Values.Select(replica => replica.History).OfType<ClusterHistory>().FirstOrDefault()
        ?? ClusterHistory.None;

    /// <summary>Why the logs of these nodes must not be joined; null if they may. The empty log of a node
    /// that was made anew can have a higher view than the log with the jobs.</summary>
    public static string? FindStrangers(IReadOnlyList<StoppedNode> nodes)
    {
        foreach (var node in nodes)
        {
            var anew = nodes.Where(other => other.History.IsLaterThan(node.History)).ToList();
            if (anew.Count == 0) continue;
            return $"{node.Place} has the earlier data, and 'init' has made "
                + $"{string.Join(", ", anew.Select(other => other.Owner.Node))} anew since. Their jobs "
                + "cannot be joined. To keep the earlier ones, leave out "
                + string.Join(", ", anew.Select(other => other.Place));
        }

        return null;
    }

    /// <summary>Null if the directory belongs to no node.</summary>
    public static StoppedNode? Of(string place, IReadOnlyList<DiskFile> files) =>
        files.FirstOrDefault(file => file.Name == WalFiles.Identity) is { } identity
        && IdentityFile.OwnerOf(identity) is { } owner
            ? new StoppedNode(place, owner, files)
            : null;

    /// <summary>Whether the directory has all that its node has ever acknowledged in a group. After a lost
    /// disk, that holds only once the node has learned the group again.</summary>
    public bool Remembers(int group)
    {
        if (_replicas is null) return false;
        if (!_replicas.TryGetValue(group, out var replica)) return _newLife is null;
        return !replica.IsDiskLost && replica.DiskLife >= (_newLife ?? 0);
    }

    internal void AddTo(LedgerCopies copies)
    {
        if (_replicas is not null) copies.Add(_replicas);
    }
}
