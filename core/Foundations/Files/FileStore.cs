using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Files;

/// <summary>Decides which files of jobs a node keeps, from whom it gets them, and which it drops.</summary>
/// <remarks>A file arrives in pieces and in order. One that an open job needs is never dropped. All others
/// go within a minute.
/// A file is known by its content, so it is stored and sent once, however many jobs use it. Gates get files
/// from clients and other gates, managers from gates, and workers from managers. So a datacenter gets each
/// file once. A file counts only when the disk has checked it. If a copy is damaged or a node stays silent,
/// the next node is asked.</remarks>
/// <param name="sources">Who is asked for a file, in this order.</param>
/// <param name="needed">The files of open jobs.</param>
[Fingerprinted]
public sealed partial class FileStore(
    FileConfig config, IReadOnlyList<NodeId> sources, Func<IEnumerable<FileId>> needed)
    : IMachine<FileInput, FileEffect, FileVerdict>
{
    private readonly KeptFiles _kept = new(needed);
    private readonly SortedMap<FileId, FileArrival> _arriving = [];
    private readonly DeadlineQueue<FileId> _deadlines = new();

    // When each node last sent a piece of any file.
    private readonly SortedMap<NodeId, Instant> _sentAt = [];
    private long _arrivingBytes;
    private int _reads;

    /// <inheritdoc/>
    public Instant NextDeadline => Instant.Sooner(_deadlines.NextDeadline, _kept.NextDeadline);

    /// <summary>The files on disk.</summary>
    public IReadOnlyCollection<FileId> Kept => _kept.Files;

    /// <summary>Bytes of all files, also of those that arrive.</summary>
    public long Bytes => _kept.Bytes + _arrivingBytes;

    /// <summary>Whether the file is there. That counts as a use.</summary>
    public bool Has(FileId file, Instant now) => TryKeep(file, FileConfig.UsedTerm, now);

    /// <summary>How much of a file is there.</summary>
    public long BytesOf(FileId file) =>
        _kept.Contains(file) ? file.Bytes : _arriving.GetValueOrDefault(file)?.Next ?? 0;

    /// <inheritdoc/>
    public FileVerdict Step(FileInput input, Instant now, Outbox<FileEffect> outbox) => input switch
    {
        FileInput.Tick => OnTick(now, outbox),
        FileInput.Found found => OnFound(found, now),
        FileInput.Wanted wanted => OnWanted(wanted.File, first: default, now, outbox),
        FileInput.Doubted doubted => OnDoubted(doubted, now, outbox),
        FileInput.Promised promised => OnPromised(promised.File, now),
        FileInput.Submitted submitted => OnSubmitted(submitted.Files, now),
        FileInput.Brought brought => OnBrought(brought, now, outbox),
        FileInput.Received received => OnReceived(received.From, received.Message, now, outbox),
        FileInput.Stored stored => OnStored(stored.File, now, outbox),
        FileInput.Lost lost => OnLost(lost, now, outbox),
        FileInput.PieceRead read => OnPieceRead(read, now, outbox),
        _ => throw new UnreachableException($"unhandled {input}"),
    };

    /// <inheritdoc/>
    public void CheckInvariants()
    {
        _kept.CheckInvariants();
        Invariant.Holds(_arrivingBytes == _arriving.Keys.Sum(file => file.Bytes));
        Invariant.Holds(_deadlines.Count == _arriving.Values.Count(arrival => !arrival.IsWhole));
        Invariant.Holds(_reads is >= 0 and <= FileLimits.ReadsMax);
        foreach (var (file, arrival) in _arriving)
        {
            Invariant.Holds(!_kept.Contains(file));
            Invariant.Holds(arrival.Next <= file.Bytes);
        }
    }

    private FileVerdict OnFound(FileInput.Found found, Instant now)
    {
        foreach (var file in found.Files.Where(file => !file.IsArchive))
            _kept.Keep(file, now + FileConfig.UploadTerm);
        return FileVerdict.Accepted;
    }

    private FileVerdict OnWanted(FileId file, NodeId first, Instant now, Outbox<FileEffect> outbox)
    {
        if (Has(file, now)) return FileVerdict.Kept;
        if (!_arriving.TryGetValue(file, out var arrival))
        {
            if (sources.Count == 0)
            {
                outbox.Emit(new FileEffect.Settle(file, "no other node can have it"));
                return FileVerdict.Unknown;
            }

            if (Expect(file, now) is not { } expected)
            {
                outbox.Emit(new FileEffect.Settle(file, "there is no room for more files")
                {
                    Lack = FileLack.NoRoom,
                });
                return FileVerdict.Full;
            }

            arrival = expected;
        }

        if (arrival.IsFetched || sources.Count == 0) return FileVerdict.Accepted;
        arrival.FetchFrom(Math.Max(0, IndexOf(first)));
        Ask(file, arrival, now, outbox);
        return FileVerdict.Accepted;
    }

    private FileVerdict OnDoubted(FileInput.Doubted doubted, Instant now, Outbox<FileEffect> outbox)
    {
        var file = doubted.File;
        if (!_kept.Remove(file)) return OnWanted(file, doubted.First, now, outbox);

        var arrival = new FileArrival { Next = file.Bytes, IsWhole = true, IsChecked = true };
        if (sources.Count > 0) arrival.FetchFrom(Math.Max(0, IndexOf(doubted.First)));
        _arriving.Add(file, arrival);
        _arrivingBytes += file.Bytes;
        outbox.Emit(new FileEffect.Check(file));
        return FileVerdict.Accepted;
    }

    private FileVerdict OnPromised(FileId file, Instant now)
    {
        _arriving.GetValueOrDefault(file)?.Term = FileConfig.UploadTerm;
        return TryKeep(file, FileConfig.UploadTerm, now) ? FileVerdict.Kept : FileVerdict.Unknown;
    }

    private FileVerdict OnSubmitted(IReadOnlyList<FileId> files, Instant now)
    {
        foreach (var file in files)
        {
            _arriving.GetValueOrDefault(file)?.Term = FileConfig.UsedTerm;
            _kept.Shorten(file, now + FileConfig.UsedTerm);
        }

        return FileVerdict.Accepted;
    }

    private FileVerdict OnBrought(FileInput.Brought brought, Instant now, Outbox<FileEffect> outbox)
    {
        var file = brought.File;
        if (Has(file, now)) return FileVerdict.Kept;
        // The disk failed. If the client began again by itself, it would do so until the disk has room.
        if (brought.Offset > 0 && !_arriving.ContainsKey(file)) return FileVerdict.Unknown;
        var arrival = _arriving.GetValueOrDefault(file) ?? Expect(file, now);
        if (arrival is null) return FileVerdict.Full;

        arrival.Term = FileConfig.UploadTerm;
        return Take(file, arrival, brought.Offset, brought.Piece, now, outbox);
    }

    private FileVerdict OnReceived(NodeId from, FileMessage told, Instant now, Outbox<FileEffect> outbox)
    {
        var file = told.File;
        if (told.Word == FileWord.Sent && sources.Contains(from)) _sentAt[from] = now;
        switch (told.Word)
        {
            case FileWord.Asked:
                return OnAsked(from, told, now, outbox);
            case FileWord.Offered:
                if (OnWanted(file, from, now, outbox) == FileVerdict.Kept)
                    outbox.Emit(new FileEffect.Send(from, new FileMessage(FileWord.Kept, file)));
                else
                    _arriving.GetValueOrDefault(file)?.Offerers.Add(from);
                OnPromised(file, now);
                return FileVerdict.Accepted;
            case FileWord.Sent when _arriving.TryGetValue(file, out var arrival):
                var verdict = Take(file, arrival, told.Offset, told.Piece, now, outbox);
                if (verdict != FileVerdict.Accepted) return verdict;
                // Who was too slow before may have it now, unlike the node that was asked since.
                if (arrival.IsFetched && sources[arrival.Source] != from && sources.Contains(from))
                    arrival.FetchFrom(IndexOf(from));
                Ask(file, arrival, now, outbox);
                return verdict;
            case FileWord.Missing when _arriving.TryGetValue(file, out var arrival):
                return OnMissing(from, file, arrival, now, outbox);
            case FileWord.Sent or FileWord.Missing or FileWord.Kept:
                return FileVerdict.Stale;
            default:
                throw new UnreachableException($"unhandled {told.Word}");
        }
    }

    private FileVerdict OnAsked(NodeId from, FileMessage asked, Instant now, Outbox<FileEffect> outbox)
    {
        var file = asked.File;
        if (asked.Offset > file.Bytes) return FileVerdict.Stale;
        if (Has(file, now))
        {
            if (_reads == FileLimits.ReadsMax) return FileVerdict.Stale;
            _reads++;
            outbox.Emit(new FileEffect.ReadPiece(from, file, asked.Offset));
            return FileVerdict.Accepted;
        }

        // Nodes that ask each other would wait for each other.
        if (!sources.Contains(from)
            && OnWanted(file, default, now, outbox) == FileVerdict.Accepted
            && _arriving.TryGetValue(file, out var arrival))
        {
            arrival.Readers.Add((from, asked.Offset));
            return FileVerdict.Accepted;
        }

        outbox.Emit(new FileEffect.Send(from, new FileMessage(FileWord.Missing, file)));
        return FileVerdict.Unknown;
    }

    private FileVerdict OnMissing(
        NodeId from, FileId file, FileArrival arrival, Instant now, Outbox<FileEffect> outbox)
    {
        if (!arrival.IsFetched || sources[arrival.Source] != from || arrival.IsWhole)
            return FileVerdict.Stale;
        TryNext(file, arrival, "no other node has it", now, outbox);
        return FileVerdict.Accepted;
    }

    private FileVerdict OnStored(FileId file, Instant now, Outbox<FileEffect> outbox)
    {
        if (!_arriving.TryGetValue(file, out var arrival) || !arrival.IsWhole) return FileVerdict.Stale;
        _arriving.Remove(file);
        _arrivingBytes -= file.Bytes;
        _kept.Keep(file, now + arrival.Term);
        foreach (var node in arrival.Offerers)
            outbox.Emit(new FileEffect.Send(node, new FileMessage(FileWord.Kept, file)));
        // The others ask again.
        foreach (var (reader, offset) in arrival.Readers.Take(FileLimits.ReadsMax - _reads))
        {
            _reads++;
            outbox.Emit(new FileEffect.ReadPiece(reader, file, offset));
        }

        outbox.Emit(new FileEffect.Settle(file, null));
        return FileVerdict.Accepted;
    }

    private FileVerdict OnLost(FileInput.Lost lost, Instant now, Outbox<FileEffect> outbox)
    {
        if (!_arriving.TryGetValue(lost.File, out var arrival)) return FileVerdict.Stale;
        if (arrival.IsFetched && lost.IsDiskFault) Drop(lost.File, lost.Reason, outbox, FileLack.NotStored);
        else if (arrival is { IsFetched: true, IsChecked: true })
        {
            arrival.Restart();
            arrival.FetchFrom(arrival.Source);
            arrival.GiveUpAt = now + FileConfig.GiveUpAfter;
            Ask(lost.File, arrival, now, outbox);
        }
        else if (arrival.IsFetched)
        {
            // Another node may have it undamaged.
            arrival.Restart();
            TryNext(lost.File, arrival, lost.Reason, now, outbox);
        }
        else Drop(lost.File, lost.Reason, outbox);

        return FileVerdict.Accepted;
    }

    private FileVerdict OnPieceRead(FileInput.PieceRead read, Instant now, Outbox<FileEffect> outbox)
    {
        Invariant.Holds(_reads > 0);
        _reads--;
        if (read.Piece is { } piece)
        {
            outbox.Emit(new FileEffect.Send(
                read.Reader, new FileMessage(FileWord.Sent, read.File, read.Offset, piece)));
            return FileVerdict.Accepted;
        }

        if (_kept.Remove(read.File)) outbox.Emit(new FileEffect.Delete(read.File));
        // The reader may have no other way to the file.
        OnAsked(read.Reader, new FileMessage(FileWord.Asked, read.File, read.Offset), now, outbox);
        return FileVerdict.Unknown;
    }

    private FileVerdict OnTick(Instant now, Outbox<FileEffect> outbox)
    {
        _kept.DeleteDue(now, outbox);
        while (_deadlines.TryPop(now, out var file))
        {
            var arrival = _arriving[file];
            // The piece waits behind those of other files.
            if (arrival.IsFetched && _sentAt.TryGetValue(sources[arrival.Source], out var sentAt)
                && sentAt + arrival.Patience > now)
            {
                arrival.GiveUpAt = sentAt + FileConfig.GiveUpAfter;
                _deadlines.Set(file, arrival.NextLook(sentAt));
                continue;
            }

            if (arrival.GiveUpAt <= now)
            {
                var from = arrival.IsFetched ? $"{sources[arrival.Source]}" : "the client";
                Drop(file, $"{from} sent nothing of it for {FileConfig.GiveUpAfter}", outbox);
                continue;
            }

            if (arrival.IsFetched) arrival.FetchFrom((arrival.Source + 1) % sources.Count);
            arrival.Patience = Duration.Shorter(arrival.Patience * 2, FileConfig.GiveUpAfter / 4);
            Ask(file, arrival, now, outbox);
        }

        return FileVerdict.Accepted;
    }

    private FileVerdict Take(
        FileId file, FileArrival arrival, long offset, ReadOnlyMemory<byte> piece, Instant now,
        Outbox<FileEffect> outbox)
    {
        var isNext = offset == arrival.Next && !arrival.IsWhole
            && piece.Length == Math.Min(FileLimits.PieceBytes, file.Bytes - offset);
        if (!isNext) return FileVerdict.Stale;
        arrival.Next += piece.Length;
        arrival.IsWhole = arrival.Next == file.Bytes;
        arrival.GiveUpAt = now + FileConfig.GiveUpAfter;
        _deadlines.Set(file, arrival.NextLook(now));
        outbox.Emit(new FileEffect.WritePiece(file, offset, piece));
        return FileVerdict.Accepted;
    }

    /// <summary>Asks for the next pieces that were not asked for.</summary>
    private void Ask(FileId file, FileArrival arrival, Instant now, Outbox<FileEffect> outbox)
    {
        _deadlines.Set(file, arrival.NextLook(now));
        if (!arrival.IsFetched || arrival.IsWhole) return;
        var end = Math.Min(file.Bytes, arrival.Next + (FileLimits.PiecesAhead * FileLimits.PieceBytes));
        var isFirst = arrival.AskedTo == arrival.Next;
        for (var at = arrival.AskedTo; at < end || isFirst; at += FileLimits.PieceBytes)
        {
            // An empty file has one empty piece.
            isFirst = false;
            arrival.AskedTo = at + FileLimits.PieceBytes;
            outbox.Emit(new FileEffect.Send(
                sources[arrival.Source], new FileMessage(FileWord.Asked, file, at)));
        }
    }

    private int IndexOf(NodeId source) => sources.ToList().IndexOf(source);

    private bool TryKeep(FileId file, Duration term, Instant now)
    {
        if (!_kept.Contains(file)) return false;
        _kept.Keep(file, now + term);
        return true;
    }

    /// <summary>Null if there is no room.</summary>
    private FileArrival? Expect(FileId file, Instant now)
    {
        if (Bytes + file.Bytes > config.StoreBytesMax) return null;
        if (Kept.Count + _arriving.Count >= FileLimits.StoredMax) return null;

        var arrival = new FileArrival { GiveUpAt = now + FileConfig.GiveUpAfter };
        _arriving.Add(file, arrival);
        _deadlines.Set(file, arrival.NextLook(now));
        _arrivingBytes += file.Bytes;
        return arrival;
    }

    /// <summary>Asks the next node, unless all have failed.</summary>
    private void TryNext(
        FileId file, FileArrival arrival, string reason, Instant now, Outbox<FileEffect> outbox)
    {
        // Nobody is asked for a file that is whole.
        Invariant.Holds(!arrival.IsWhole);
        arrival.MissingAt.Add(sources[arrival.Source]);
        if (arrival.MissingAt.Count == sources.Count)
        {
            Drop(file, reason, outbox);
            return;
        }

        arrival.FetchFrom((arrival.Source + 1) % sources.Count);
        Ask(file, arrival, now, outbox);
    }

    /// <summary>Gives up a file that arrives.</summary>
    private void Drop(
        FileId file, string reason, Outbox<FileEffect> outbox, FileLack lack = FileLack.NotFound)
    {
        Invariant.Holds(_arriving.Remove(file, out var arrival));
        _deadlines.Remove(file);
        _arrivingBytes -= file.Bytes;
        outbox.Emit(new FileEffect.Delete(file));
        foreach (var reader in arrival!.Readers.Select(reader => reader.Node).Distinct())
            outbox.Emit(new FileEffect.Send(reader, new FileMessage(FileWord.Missing, file)));
        outbox.Emit(new FileEffect.Settle(file, reason) { Lack = lack });
    }
}
