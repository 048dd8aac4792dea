using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>The result of opening a data directory.</summary>
/// <param name="Fault">Why the node cannot start; null if it can. With a fault, everything below is
/// empty.</param>
/// <param name="Notes">Notes for the operator, one sentence each.</param>
/// <param name="Plan">Must be carried out completely before the node answers anyone. Only then is the
/// recovered data surely on disk.</param>
public sealed record WalOpening(
    WalVerdict Verdict,
    WalFault? Fault,
    IReadOnlyList<string> Notes,
    RecoveredLog Recovered,
    BootId Boot,
    WriteAheadLog? Log,
    IReadOnlyList<DiskCommand> Plan)
{
    /// <summary>Whether data was lost and a new incarnation starts.</summary>
    public bool BeginsLife { get; init; }

    internal static WalOpening Refused(WalFault fault) =>
        new(fault.Verdict, fault, [], RecoveredLog.Nothing, default, null, []);
}

/// <summary>Opens a data directory by copying the log.</summary>
/// <remarks>Everything after the newest snapshot is copied to a new segment and synced before the node
/// answers. This is necessary because, after a failed sync, the system may show bytes that are not on disk.
/// The copy also removes a torn tail. Damaged files are set aside, never deleted.</remarks>
internal sealed class WalRecovery
{
    private readonly WalOptions _options;
    private readonly DiskStart _start;
    private readonly DiskContents _contents;
    private readonly Outbox<DiskCommand> _plan = new();
    private readonly string _aside;
    private bool _setsAside;

    private WalRecovery(WalOptions options, DiskStart start, DiskContents contents)
    {
        _options = options;
        _start = start;
        _contents = contents;
        _aside = contents.NextDamaged;
    }

    private long Incarnation { get; init; }

    private bool BeginsLife { get; init; }

    private WalIdentity Identity => _start.Identity;

    /// <summary>This incarnation has promised nothing yet, so any log here is old or incomplete.</summary>
    private bool IsFirstStart => _contents.Life is not { HasLog: true };

    public static WalOpening Open(WalOptions options, DiskStart start, IReadOnlyList<DiskFile> files)
    {
        options.CheckInvariants();
        if (RepairMark.FindFault(files) is { } unfinished) return WalOpening.Refused(unfinished);
        var contents = DiskContents.Read(start.Identity, files);
        return StartDecision.Of(contents.Findings, start) switch
        {
            StartDecision.Refuse refuse => WalOpening.Refused(refuse.Fault),
            StartDecision.Resume resume =>
                new WalRecovery(options, start, contents) { Incarnation = resume.Incarnation }.Plan(),
            StartDecision.BeginLife begin =>
                new WalRecovery(options, start, contents)
                {
                    Incarnation = begin.Incarnation,
                    BeginsLife = true,
                }.Plan(),
            var decision => throw new System.Diagnostics.UnreachableException($"unhandled {decision}"),
        };
    }

    private WalOpening Plan()
    {
        var recovered =
            new RecoveredLog(_contents.SnapshotLsn, _contents.Snapshot, _contents.Scan.Records)
            {
                Incarnation = Incarnation,
            };
        var boot = IdentityFile.Next(_contents.Life?.Boot, _start.Nonce);
        var life = new DiskLife(boot, Incarnation, HasLog: !IsFirstStart && !BeginsLife);
        var log = new WriteAheadLog(Identity, _options, life, recovered.LastLsn);
        var copyBytes = log.CopyBytes([.. recovered.Records]);
        if (RefuseSize(copyBytes) is { } tooLarge) return WalOpening.Refused(tooLarge);

        _contents.DropHalfMade(_plan);
        var covered = BeginsLife || IsFirstStart ? [] : _contents.Covered;
        var room = StartRoom.Find(
            _options, _start.FreeBytes, copyBytes, _contents.Files, covered, _plan, out var full);
        if (room is null) return WalOpening.Refused(full!);
        _setsAside = DiskIdentity.Replace(_contents, Identity, life, _plan);
        log.StartChain(
            _contents.NextSegment, recovered.Records,
            recovered.SnapshotLsn > 0 ? recovered.SnapshotLsn : null, room, _plan);
        SetAsideDamaged();
        DropLeftovers(log);
        // From now on, a missing log means lost data.
        if (!life.HasLog) IdentityFile.Replace(Identity, life with { HasLog = true }, _plan);
        if (room.MayMakeReserve) log.MakeReserve(_plan);
        _plan.Emit(new DiskCommand.AnnounceDurable(recovered.LastLsn));
        var verdict = BeginsLife
            ? _contents.Findings.Damage?.Verdict ?? WalVerdict.NoIdentity
            : _contents.Scan.Verdict;
        return new WalOpening(verdict, null, [.. Notes(recovered)], recovered, boot, log, [.. _plan.Effects])
        {
            BeginsLife = BeginsLife,
        };
    }

    private WalFault? RefuseSize(long copyBytes)
    {
        if (copyBytes <= _options.CopyBytesMax) return null;
        return new WalFault(
            WalVerdict.TooLarge,
            $"the log after the snapshot at LSN {_contents.SnapshotLsn} has {copyBytes} bytes to copy; "
            + $"at most {_options.CopyBytesMax} are allowed");
    }

    /// <summary>Sets damaged and old files aside. This happens after the copy is complete, so that a crash
    /// before it loses nothing.</summary>
    private void SetAsideDamaged()
    {
        // If the first start of an incarnation crashed, its log contains no promises.
        var isForeign = BeginsLife || (IsFirstStart && Incarnation > 1);
        foreach (var file in _contents.Files.OrderBy(f => f.Name, StringComparer.Ordinal))
        {
            var isLog = WalFiles.TryParseSegment(file.Name, out _)
                || (WalFiles.TryParseSnapshot(file.Name, out var lsn) && lsn != _contents.SnapshotLsn);
            var isDamaged = _contents.DamagedSnapshots.Contains(file.Name);
            if (!isDamaged && !(isForeign && isLog)) continue;
            _plan.Emit(new DiskCommand.SetAside(file.Name, _aside));
            _setsAside = true;
        }

        if (_setsAside) _plan.Emit(new DiskCommand.SyncDirectory());
    }

    /// <summary>Deletes old snapshots, copied segments and a spare segment of the wrong length.</summary>
    private void DropLeftovers(WriteAheadLog log)
    {
        var gone = new SortedKeys<string>();
        foreach (var command in _plan.Effects)
        {
            if (command is DiskCommand.Rename rename) gone.Add(rename.From);
            if (command is DiskCommand.SetAside aside) gone.Add(aside.Name);
            if (command is DiskCommand.Delete delete) gone.Add(delete.Name);
        }

        foreach (var file in _contents.Files.OrderBy(f => f.Name, StringComparer.Ordinal))
        {
            if (gone.Contains(file.Name)) continue;
            var isOldSnapshot =
                WalFiles.TryParseSnapshot(file.Name, out var lsn) && lsn != _contents.SnapshotLsn;
            var isOldSpare = file.Name == WalFiles.Spare && file.Length != _options.SegmentBytes;
            if (isOldSnapshot || isOldSpare) _plan.Emit(new DiskCommand.Delete(file.Name));
        }

        foreach (var (_, file) in _contents.Segments)
            if (!gone.Contains(file.Name)) log.DropSegment(file.Name, file.Length, _plan);
    }

    private IEnumerable<string> Notes(RecoveredLog recovered)
    {
        foreach (var note in _contents.Notes) yield return note;
        if (_contents.Scan.Cut is { } cut) yield return cut;
        if (BeginsLife)
        {
            var lost = _contents.Findings.Damage?.Message ?? "the disk is empty";
            yield return $"{lost}; the node starts as incarnation {Incarnation} with the intact data, up to "
                + $"record {recovered.LastLsn}, and gets the rest from a quorum of the other nodes";
        }

        if (_setsAside)
            yield return $"moved damaged and old files to {_aside}; you can delete them";
    }
}
