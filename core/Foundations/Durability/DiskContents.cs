using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>The content of a data directory, and what is damaged. Changes nothing on the disk.</summary>
internal sealed class DiskContents
{
    private static readonly WalScanResult NoRecords = new(WalVerdict.Clean, null, null, []);

    private readonly WalIdentity _identity;
    private readonly List<string> _notes = [];
    private readonly SortedSet<string> _damagedSnapshots = new(StringComparer.Ordinal);
    private readonly List<(WalSegment Segment, DiskFile File)> _chain = [];
    private WalFault? _damage;
    private long _newestLife;

    private DiskContents(WalIdentity identity, IReadOnlyList<DiskFile> files)
    {
        _identity = identity;
        Files = files;
        var segments = new List<(long Id, DiskFile File)>();
        foreach (var file in files)
            if (WalFiles.TryParseSegment(file.Name, out var id)) segments.Add((id, file));
        Segments = [.. segments.OrderBy(segment => segment.Id)];
    }

    public IReadOnlyList<DiskFile> Files { get; }

    /// <summary>All segment files by number.</summary>
    public IReadOnlyList<(long Id, DiskFile File)> Segments { get; }

    public long NextSegment => Segments.Count == 0 ? 1 : Segments[^1].Id + 1;

    /// <summary>The directory for files that this start sets aside.</summary>
    public string NextDamaged => WalFiles.NextDamaged(Files);

    public DiskLife? Life { get; private set; }

    /// <summary>Last LSN of the newest intact snapshot; 0 if there is none.</summary>
    public long SnapshotLsn { get; private set; }

    public ReadOnlyMemory<byte> Snapshot { get; private set; }

    /// <summary>The records after the snapshot, up to the first damaged or missing one.</summary>
    public WalScanResult Scan { get; private set; } = NoRecords;

    public IReadOnlySet<string> DamagedSnapshots => _damagedSnapshots;

    public IReadOnlyList<string> Notes => _notes;

    /// <summary>Whether the directory belongs to another node or needs another release.</summary>
    public bool IsUntouchable => _damage is { Verdict: not WalVerdict.Corrupt };

    /// <summary>The identity file if it is damaged.</summary>
    public string? DamagedIdentity => Life is null && Files.Any(file => file.Name == WalFiles.Identity)
        ? WalFiles.Identity
        : null;

    /// <summary>Files that were only kept in case the newest snapshot is damaged.</summary>
    public IEnumerable<DiskFile> Covered => _chain.Count == 0
        ? []
        : Files.Where(file =>
            (WalFiles.TryParseSegment(file.Name, out var id) && id < _chain[0].Segment.Id)
            || (WalFiles.TryParseSnapshot(file.Name, out var lsn) && lsn < SnapshotLsn
                && !_damagedSnapshots.Contains(file.Name)));

    public DiskFindings Findings => new(IsEmpty, Life, _newestLife, _damage);

    private bool IsEmpty => !Files.Any(file => IsTrace(file.Name));

    public static DiskContents Read(WalIdentity identity, IReadOnlyList<DiskFile> files)
    {
        var contents = new DiskContents(identity, files);
        if (contents.IsEmpty) return contents;
        contents.ReadIdentity();
        // Until its first start is complete, an incarnation has no valid log.
        if (contents.Life is { HasLog: false } || contents.IsUntouchable) return contents;
        contents.ReadSnapshots();
        contents.ReadLog();
        return contents;
    }

    /// <summary>Deletes incomplete files of earlier starts and writes. On a full disk, this frees space
    /// first.</summary>
    public void DropHalfMade(Outbox<DiskCommand> plan)
    {
        var before = plan.Count;
        foreach (var file in Files.OrderBy(f => f.Name, StringComparer.Ordinal))
        {
            if (WalFiles.IsTemporary(file.Name)) plan.Emit(new DiskCommand.Delete(file.Name));
            if (file.Name is WalFiles.RepairNew or WalFiles.RepairOld)
                plan.Emit(new DiskCommand.DeleteFolder(file.Name));
        }

        // The space is free only after the names are gone durably.
        if (plan.Count > before) plan.Emit(new DiskCommand.SyncDirectory());
    }

    private void ReadIdentity()
    {
        var file = Files.FirstOrDefault(f => f.Name == WalFiles.Identity);
        if (file is not null)
        {
            Life = IdentityFile.Decode(file, _identity, out _damage);
            _newestLife = Life?.Incarnation ?? 0;
            return;
        }

        _damage = Missing(WalFiles.Identity, Files.First(f => IsTrace(f.Name)).Name);
    }

    private void ReadSnapshots()
    {
        var found = new List<(long Lsn, DiskFile File)>();
        foreach (var file in Files)
            if (WalFiles.TryParseSnapshot(file.Name, out var lsn)) found.Add((lsn, file));
        foreach (var (lsn, file) in found.OrderByDescending(snapshot => snapshot.Lsn))
        {
            if (!SnapshotFile.TryDecode(file, _identity, out var state, out var fault))
            {
                if (fault!.Verdict != WalVerdict.Corrupt) Damaged(fault);
                _damagedSnapshots.Add(file.Name);
                _notes.Add(fault.Message);
                continue;
            }

            if (SnapshotLsn == 0) (SnapshotLsn, Snapshot) = (lsn, state);
        }
    }

    private void ReadLog()
    {
        var broken = FindChain();
        // Also check this if the chain has a later gap.
        var gap = RefuseGap();
        if ((broken ?? gap) is { } fault) Damaged(fault);
        if (IsUntouchable || _chain.Count == 0) return;
        Scan = WalScan.Read(_identity, SnapshotLsn, _chain);
        if (Scan.Fault is not null) Damaged(Scan.Fault);
    }

    /// <summary>Finds the segments with the records after the snapshot, up to the first damaged or missing
    /// one.</summary>
    private WalFault? FindChain()
    {
        WalFault? damaged = null;
        foreach (var (id, file) in Segments)
        {
            var segment = WalSegment.Decode(file, out var fault);
            if (fault is not null && fault.Verdict != WalVerdict.Corrupt) return fault;
            if (segment is not null && _identity.Refuse(segment.Identity, file.Name) is { } foreign)
                return foreign;
            if (segment is not null && segment.FirstLsn <= SnapshotLsn + 1)
            {
                // This segment and the following ones contain all records after the snapshot, so damage in
                // earlier ones does not matter.
                _chain.Clear();
                damaged = null;
            }

            damaged ??= fault ?? RefuseNext(id, segment!, file);
            if (segment is null) continue;
            _newestLife = Math.Max(_newestLife, segment.Incarnation);
            if (damaged is null) _chain.Add((segment, file));
        }

        return damaged;
    }

    private WalFault? RefuseNext(long id, WalSegment segment, DiskFile file)
    {
        if (_chain.Count > 0 && id != _chain[^1].Segment.Id + 1)
            return Missing(WalFiles.Segment(_chain[^1].Segment.Id + 1), file.Name);
        var life = Life?.Incarnation ?? _chain.Select(link => link.Segment.Incarnation)
            .FirstOrDefault(segment.Incarnation);
        if (segment.Incarnation == life) return null;
        return new WalFault(
            WalVerdict.Corrupt,
            $"{file.Name} has incarnation {segment.Incarnation}, but {WalFiles.Identity} has {life}");
    }

    private WalFault? RefuseGap()
    {
        var first = _chain.Count > 0 ? _chain[0].Segment.FirstLsn : long.MaxValue;
        if (first <= SnapshotLsn + 1) return null;
        var log = _chain.Count > 0
            ? $"the log starts with record {first} in {_chain[0].File.Name}"
            : "no log exists";
        var snapshot = SnapshotLsn > 0
            ? $"the newest intact snapshot ends with record {SnapshotLsn}"
            : "no intact snapshot exists";
        _chain.Clear();
        return new WalFault(
            WalVerdict.Corrupt,
            string.Join("; ", [.. _notes, $"record {SnapshotLsn + 1} is missing: {snapshot} and {log}"]));
    }

    private void Damaged(WalFault fault)
    {
        if (IsUntouchable) return;
        // A wrong owner is more important than damage.
        _damage = _damage is null || fault.Verdict != WalVerdict.Corrupt
            ? fault
            : fault with { Message = $"{_damage.Message}; {fault.Message}" };
    }

    // Files that were set aside show that a node was here, and so do reserved blocks.
    private static bool IsTrace(string name) => WalFiles.IsOwn(name) && !WalFiles.IsTemporary(name);

    private static WalFault Missing(string name, string witness) => new(
        WalVerdict.Corrupt,
        $"{name} is missing, but {witness} exists");
}
