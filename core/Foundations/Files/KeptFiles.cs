using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Files;

/// <summary>The files on a node's disk, and how long each stays.</summary>
/// <remarks>A file can hold a private key or passwords, so none stays longer than its jobs.</remarks>
/// <param name="needed">The files of open jobs.</param>
[Fingerprinted]
internal sealed partial class KeptFiles(Func<IEnumerable<FileId>> needed)
{
    /// <summary>To find the needed files takes time, so files that are due together share one look.</summary>
    private static readonly Duration LookPause = Duration.FromSeconds(1);

    private readonly SortedKeys<FileId> _files = [];
    private readonly DeadlineQueue<FileId> _keptUntil = new();
    private Instant _nextLookFrom = Instant.Zero;

    public IReadOnlyCollection<FileId> Files => _files;

    public long Bytes { get; private set; }

    public Instant NextDeadline => Instant.Later(_keptUntil.NextDeadline, _nextLookFrom);

    public bool Contains(FileId file) => _files.Contains(file);

    /// <summary>Adds the file, or keeps it at least until then.</summary>
    public void Keep(FileId file, Instant until)
    {
        if (_files.Add(file)) Bytes += file.Bytes;
        _keptUntil.Set(file, _keptUntil.TryGet(file, out var known) ? Instant.Later(known, until) : until);
    }

    public void Shorten(FileId file, Instant until)
    {
        if (_keptUntil.TryGet(file, out var known)) _keptUntil.Set(file, Instant.Sooner(known, until));
    }

    /// <summary>False if the file was not there.</summary>
    public bool Remove(FileId file)
    {
        if (!_files.Remove(file)) return false;
        _keptUntil.Remove(file);
        Bytes -= file.Bytes;
        return true;
    }

    /// <summary>Deletes the files whose time is over, unless an open job needs them.</summary>
    public void DeleteDue(Instant now, Outbox<FileEffect> outbox)
    {
        if (NextDeadline > now) return;

        _nextLookFrom = now + LookPause;
        var open = new SortedKeys<FileId>(needed());
        while (_keptUntil.TryPop(now, out var file))
        {
            if (open.Contains(file)) _keptUntil.Set(file, now + FileConfig.UsedTerm);
            else if (Remove(file)) outbox.Emit(new FileEffect.Delete(file));
        }
    }

    public void CheckInvariants()
    {
        Invariant.Holds(Bytes == _files.Sum(file => file.Bytes));
        Invariant.Holds(_keptUntil.Count == _files.Count);
    }
}
