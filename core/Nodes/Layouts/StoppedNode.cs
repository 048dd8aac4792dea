using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Layouts;

/// <summary>What the data directory of a stopped gate or manager holds.</summary>
public sealed class StoppedNode
{
    private readonly RecoveredLog _log;
    private readonly SortedMap<int, VsrDurable>? _replicas;

    private StoppedNode(string place, WalIdentity owner, IReadOnlyList<DiskFile> files)
    {
        (Place, Owner, Record) = (place, owner, LayoutFile.In(files));
        IsUnused = DiskIdentity.IsUnused(files);
        var opened = DiskCopy.Open(files, out _);
        _log = opened?.Log ?? RecoveredLog.Nothing;
        _replicas = opened is null ? null : LedgerCopies.Read(_log.Snapshot, Payloads);
    }

    /// <summary>The directory's path.</summary>
    public string Place { get; }

    public WalIdentity Owner { get; }

    /// <summary>Null if the directory has not recorded its layout.</summary>
    public LayoutFile? Record { get; }

    /// <summary>Whether the node has never started.</summary>
    public bool IsUnused { get; }

    public bool IsDamaged => _replicas is null;

    private IEnumerable<ReadOnlyMemory<byte>> Payloads => _log.Records.Select(record => record.Payload);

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
        if (!_replicas.TryGetValue(group, out var replica)) return _log.NewLife is null;
        return !replica.IsDiskLost && replica.DiskLife >= (_log.NewLife ?? 0);
    }

    internal void AddTo(LedgerCopies copies)
    {
        var isAdded = IsDamaged || copies.TryAdd(_log.Snapshot, Payloads);
        Invariant.Holds(isAdded);
    }
}
