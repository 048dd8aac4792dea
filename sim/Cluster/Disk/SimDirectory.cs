using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Disk;

/// <summary>A data directory in memory. It knows what is synced, and loses the rest if its machine
/// crashes.</summary>
public sealed partial class SimDirectory
{
    private readonly SortedMap<string, SimFile> _names = [];
    private readonly SortedMap<string, SimFile> _safeNames = [];
    private readonly List<NameChange> _unsyncedNames = [];

    // The folders that a command has made. A crash that loses one loses its files.
    private readonly SortedKeys<string> _folders = [];

    // Only these can have unsynced bytes. A long log has hundreds of others.
    private readonly List<SimFile> _written = [];

    private long _bytesMax = long.MaxValue;

    /// <summary>Free space besides its own files.</summary>
    public long FreeBytes => _bytesMax == long.MaxValue
        ? long.MaxValue
        : Math.Max(0, _bytesMax - _names.Values.Sum(file => (long)file.Bytes.Length));

    /// <summary>Whether a crash of the machine could lose anything.</summary>
    public bool HasUnsynced => _unsyncedNames.Count > 0 || _written.Exists(file => file.HasUnsynced);

    /// <summary>All files, with the content of those that opening a log reads.</summary>
    public IReadOnlyList<DiskFile> Read() =>
    [
        .. _names.Select(entry => new DiskFile(
            entry.Key,
            entry.Value.Bytes.Length,
            WalFiles.IsRead(entry.Key) ? entry.Value.Read() : ReadOnlyMemory<byte>.Empty)),
    ];

    /// <summary>All files as they are, for a checker. Later writes change their content.</summary>
    public IReadOnlyList<DiskFile> Look() =>
        [.. _names.Select(entry => new DiskFile(entry.Key, entry.Value.Bytes.Length, entry.Value.Bytes))];

    /// <summary>Other programs use all free space, or release it.</summary>
    public void Fill(bool isFull) =>
        _bytesMax = isFull ? _names.Values.Sum(file => (long)file.Bytes.Length) : long.MaxValue;

    public void Execute(DiskCommand command)
    {
        switch (command)
        {
            case DiskCommand.CreateFile create:
                Rename((create.Name, new SimFile(new byte[create.Length])));
                Written(create.Name);
                break;
            case DiskCommand.GrowFile grow:
                Invariant.Holds(grow.Offset == _names[grow.Name].Bytes.Length);
                Written(grow.Name).Write(grow.Offset, new byte[grow.Length]);
                break;
            case DiskCommand.Write write:
                // Writing beyond the end of a file would need more space than was planned.
                Invariant.Holds(write.Offset + write.Bytes.Length <= _names[write.Name].Bytes.Length);
                Written(write.Name).Write(write.Offset, write.Bytes.Span);
                break;
            case DiskCommand.SyncFile sync:
                _names[sync.Name].Sync();
                _written.RemoveAll(file => !file.HasUnsynced);
                break;
            case DiskCommand.SyncDirectory sync:
                SyncNames(sync.Folder);
                break;
            case DiskCommand.Rename rename:
                Move(rename.From, rename.To);
                break;
            case DiskCommand.MakeFolder folder:
                MakeFolder(folder.Name);
                break;
            case DiskCommand.DeleteFolder folder:
                DeleteFolder(folder.Name);
                break;
            case DiskCommand.Delete delete:
                _written.Remove(_names[delete.Name]);
                Rename((delete.Name, null));
                break;
            case DiskCommand.SetAside aside:
                Change([""], (aside.Name, null), ($"{aside.Into}/{aside.Name}", _names[aside.Name]));
                break;
            case DiskCommand.AnnounceDurable or DiskCommand.AnnounceSnapshot:
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"unhandled {command}");
        }
    }

    /// <summary>Changes a durable byte of the identity, a snapshot or a frame that another one follows. The
    /// last frame is left out, because damage there looks like a torn tail.</summary>
    public void Damage(Rng rng)
    {
        var places = new List<(string Name, long Offset, long Length)>();
        foreach (var (name, file) in _names)
        {
            if (name == WalFiles.Identity || WalFiles.TryParseSnapshot(name, out _))
                places.Add((name, 0, file.Bytes.Length));
        }

        var frames = Frames();
        // Most damage hits the log, because it is the largest part.
        if (frames.Count > 1 && rng.Chance(3, 4)) places = frames[..^1];
        if (places.Count == 0) return;
        var (damaged, offset, length) = rng.Pick(places);
        _names[damaged].Flip(offset + rng.Below(length), (byte)(1 << (int)rng.Below(8)));
    }

    /// <summary>Loses the identity or the first log file. Losing the last of several files could not be
    /// detected.</summary>
    public void LoseFile(Rng rng)
    {
        var segment = _names.Keys.FirstOrDefault(name => WalFiles.TryParseSegment(name, out _));
        var lost = segment is null || rng.Chance(1, 3) ? WalFiles.Identity : segment;
        if (!_names.ContainsKey(lost)) return;
        Rename((lost, null));
        Execute(new DiskCommand.SyncDirectory());
    }

    private static IEnumerable<(string Name, long Offset, long Length)> FramesOf(string name, SimFile file)
    {
        var segment = WalSegment.Decode(new DiskFile(name, file.Bytes.Length, file.Bytes), out _);
        if (segment is null) yield break;
        for (var at = (long)WalSegment.HeaderBytes; at < file.Bytes.Length;)
        {
            var isFrame = WalFrame.TryReadHeader(file.Bytes.AsSpan((int)at), out var frame, out _, out _)
                && frame.Segment == segment.Id && frame.Boot == segment.Boot && frame.Offset == at;
            if (!isFrame) yield break;
            yield return (name, at, frame.PaddedBytes);
            at += frame.PaddedBytes;
        }
    }

    /// <summary>A sync of this file fails.</summary>
    public void FailSync(string name) => _names[name].FailSync();

    /// <summary>The directory after a crash of its machine. Any part of the unsynced data may be
    /// there.</summary>
    public SimDirectory Crash(Rng rng, out bool lostSome)
    {
        var names = new SortedMap<string, SimFile>(_safeNames);
        lostSome = false;
        foreach (var change in _unsyncedNames)
        {
            if (rng.Chance(1, 2)) Apply(names, change.Names);
            else lostSome = true;
        }

        var survivor = new SimDirectory();
        survivor._folders.UnionWith(_folders);
        foreach (var (name, file) in names)
        {
            if (_folders.Any(folder => IsIn(name, folder) && !names.ContainsKey(folder))) continue;
            var left = file.Crash(rng, out var lostOfFile);
            lostSome |= lostOfFile;
            survivor._names.Add(name, left);
            survivor._safeNames.Add(name, left);
        }

        return survivor;
    }

    private SimFile Written(string name)
    {
        var file = _names[name];
        if (!_written.Contains(file)) _written.Add(file);
        return file;
    }
}
