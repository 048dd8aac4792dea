using System.Diagnostics;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Gate.Archive;

/// <summary>The archive files on this gate's disk. It loads a file from the disk or else from another gate
/// of its group, and checks it.</summary>
/// <remarks>A good copy from another gate replaces a missing or damaged one. A file that cannot be read is
/// not deleted: the fault may pass, and it may be the only copy.</remarks>
/// <param name="onLoaded">Gets the checked content; null if no gate sent it.</param>
/// <param name="onKept">Learns that a gate, maybe this one, has a file on disk.</param>
[Fingerprinted]
internal sealed partial class ArchiveFiles(
    NodeId self,
    Topology topology,
    BulkPacer bulk,
    Action<FileId, byte[]?, Turn> onLoaded,
    Action<FileId, NodeId, Turn> onKept)
{
    /// <summary>Files that are loaded or written at the same time.</summary>
    private const int BusyMax = 128;

    /// <summary>After this time without a piece, the next gate is asked.</summary>
    private static readonly Duration SilenceMax = Duration.FromSeconds(2);

    /// <summary>The last gate gets longer, because nobody else can help.</summary>
    private static readonly Duration LastSilenceMax = Duration.FromSeconds(10);

    // By group: the files on disk, and whether each was good when it was last read.
    private readonly SortedMap<int, SortedMap<FileId, bool>> _onDisk = [];
    private readonly SortedMap<FileId, Load> _loads = [];
    private readonly DeadlineQueue<FileId> _deadlines = new();

    // Files on their way to disk, with the gate that they came from.
    private readonly SortedMap<FileId, NodeId> _writes = [];

    // Files whose last load has failed, with the gates that gave no answer.
    private readonly SortedMap<FileId, List<NodeId>> _unfound = [];

    // Who last sent or offered a file. Asking it first avoids waiting for a dead gate again and again.
    private NodeId _helper;
    private int _reads;

    public Instant NextDeadline => _deadlines.NextDeadline;

    /// <summary>How many files are being loaded or written.</summary>
    public int Busy => _loads.Count + _writes.Count;

    public IReadOnlyCollection<FileId> In(int group) => CopiesOf(group).Keys;

    public bool IsGood(FileId file) => CopiesOf(file.Group).GetValueOrDefault(file);

    public bool IsBusy(FileId file) => _loads.ContainsKey(file) || _writes.ContainsKey(file);

    /// <summary>Whether one of these gates may have the file: it has not said that it lacks a good copy.
    /// </summary>
    public bool MayBeAt(FileId file, Predicate<NodeId> gates) =>
        _unfound.GetValueOrDefault(file)?.Exists(gates) ?? true;

    /// <summary>The file is on disk.</summary>
    public void Find(FileId file) => CopiesOf(file.Group)[file] = true;

    /// <summary>Forgets why files did not come, unless they are still missing.</summary>
    public void KeepFailures(int group, List<FileId> missing)
    {
        foreach (var file in _unfound.Keys.Where(file => file.Group == group).Except(missing).ToList())
            _unfound.Remove(file);
    }

    /// <summary>False if too many files are being loaded.</summary>
    public bool TryLoad(FileId file, Turn turn)
    {
        if (_loads.ContainsKey(file)) return true;
        if (Busy >= BusyMax) return false;
        // The own disk is tried even for an unknown file: an operator may have copied it from a backup.
        var sources = topology.ReplicasOfGroup(file.Group)
            .OrderBy(gate => gate == self ? (IsOnDisk(file) ? 0 : 3) : gate == _helper ? 1 : 2);
        _loads.Add(file, new Load(new Queue<NodeId>(sources), new byte[file.Bytes]));
        Ask(file, turn);
        return true;
    }

    public void Write(FileId file, ReadOnlyMemory<byte> content, NodeId from, Turn turn)
    {
        if (_writes.TryAdd(file, from)) Order(new FileEffect.WritePiece(file, 0, content), turn);
    }

    public void Delete(FileId file, Turn turn)
    {
        CopiesOf(file.Group).Remove(file);
        Order(new FileEffect.Delete(file), turn);
    }

    public NodeVerdict Receive(NodeId from, FileMessage told, Turn turn)
    {
        var file = told.File;
        switch (told.Word)
        {
            case FileWord.Asked when IsOnDisk(file) && told.Offset < file.Bytes:
                return TryRead(from, file, told.Offset, turn) ? NodeVerdict.Accepted : NodeVerdict.Overloaded;
            case FileWord.Asked:
                Say(from, new FileMessage(FileWord.Missing, file), turn);
                return NodeVerdict.Unknown;
            case FileWord.Offered when IsGood(file):
                Say(from, new FileMessage(FileWord.Kept, file), turn);
                return NodeVerdict.Duplicate;
            case FileWord.Offered:
                _helper = from;
                return TryLoad(file, turn) ? NodeVerdict.Accepted : NodeVerdict.Overloaded;
            case FileWord.Kept:
                onKept(file, from, turn);
                return NodeVerdict.Accepted;
            case FileWord.Sent or FileWord.Missing:
                return OnPiece(from, told, turn);
            default:
                throw new UnreachableException($"unhandled {told.Word}");
        }
    }

    public NodeVerdict OnStored(FileId file, Turn turn)
    {
        if (!_writes.Remove(file, out var from)) return NodeVerdict.Stale;
        Find(file);
        if (from != self) Say(from, new FileMessage(FileWord.Kept, file), turn);
        onKept(file, self, turn);
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnLost(FileInput.Lost lost, Turn turn)
    {
        if (!_writes.Remove(lost.File)) return NodeVerdict.Stale;
        turn.Tell(new TelemetryEvent.ArchiveFileFailed(lost.File.Name, $"cannot be written: {lost.Reason}"));
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnRead(FileInput.PieceRead read, Turn turn)
    {
        _reads--;
        var answer = read.Piece is { } piece
            ? new FileMessage(FileWord.Sent, read.File, read.Offset, piece)
            : new FileMessage(FileWord.Missing, read.File);
        if (read.Reader == self) return OnPiece(self, answer, turn);
        Say(read.Reader, answer, turn);
        return NodeVerdict.Accepted;
    }

    public void FireDue(Turn turn)
    {
        while (_deadlines.TryPop(turn.Now, out var file))
        {
            var source = _loads[file].Sources.Peek();
            if (bulk.PieceCameAt(source) + SilenceMax is { } later && later > turn.Now)
            {
                _deadlines.Set(file, later);
                continue;
            }

            _loads[file].Silent.Add(source);
            AskNext(file, turn);
        }
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_deadlines.Count == _loads.Count);
        Invariant.Holds(_loads.Count <= BusyMax);
        Invariant.Holds(_reads is >= 0 and <= FileLimits.ReadsMax);
    }

    private NodeVerdict OnPiece(NodeId from, FileMessage told, Turn turn)
    {
        var file = told.File;
        if (!_loads.TryGetValue(file, out var load) || load.Sources.Peek() != from) return NodeVerdict.Stale;
        if (told.Word == FileWord.Sent && told.Offset != load.Next) return NodeVerdict.Stale;
        if (told.Piece.Length != Math.Min(FileLimits.PieceBytes, file.Bytes - load.Next))
            return Reject(file, from, "is missing, too short or unreadable", turn);

        told.Piece.Span.CopyTo(load.Content.AsSpan(load.Next));
        load.Next += told.Piece.Length;
        if (load.Next < file.Bytes) Ask(file, turn);
        else if (file.Matches(load.Content)) Accept(file, from, load.Content, turn);
        else return Reject(file, from, "is damaged: its SHA-256 is wrong", turn);
        return NodeVerdict.Accepted;
    }

    private void Accept(FileId file, NodeId from, byte[] content, Turn turn)
    {
        if (from != self) _helper = from;
        if (!IsGood(file)) Write(file, content, from, turn);
        Finish(file, content, turn);
    }

    private NodeVerdict Reject(FileId file, NodeId from, string fault, Turn turn)
    {
        if (from == self && IsGood(file))
        {
            CopiesOf(file.Group)[file] = false;
            turn.Tell(new TelemetryEvent.ArchiveFileFailed(file.Name, fault));
        }

        AskNext(file, turn);
        return NodeVerdict.Refused;
    }

    private void AskNext(FileId file, Turn turn)
    {
        _loads[file].Sources.Dequeue();
        _loads[file].Next = 0;
        Ask(file, turn);
    }

    private void Ask(FileId file, Turn turn)
    {
        var load = _loads[file];
        _deadlines.Set(file, turn.Now + (load.Sources.Count > 1 ? SilenceMax : LastSilenceMax));
        if (!load.Sources.TryPeek(out var source)) Finish(file, null, turn);
        else if (source != self) Say(source, new FileMessage(FileWord.Asked, file, load.Next), turn);
        else if (!TryRead(self, file, load.Next, turn)) AskNext(file, turn);
    }

    private void Finish(FileId file, byte[]? content, Turn turn)
    {
        if (content is null) _unfound[file] = _loads[file].Silent;
        else _unfound.Remove(file);
        _loads.Remove(file);
        _deadlines.Remove(file);
        onLoaded(file, content, turn);
    }

    private bool TryRead(NodeId reader, FileId file, long offset, Turn turn)
    {
        if (_reads == FileLimits.ReadsMax) return false;
        _reads++;
        Order(new FileEffect.ReadPiece(reader, file, offset), turn);
        return true;
    }

    private bool IsOnDisk(FileId file) => CopiesOf(file.Group).ContainsKey(file);

    private SortedMap<FileId, bool> CopiesOf(int group) =>
        _onDisk.GetValueOrDefault(group) ?? (_onDisk[group] = []);

    private void Say(NodeId to, FileMessage told, Turn turn) => bulk.Send(to, told, turn);

    private static void Order(FileEffect order, Turn turn) => turn.Outbox.Emit(new NodeEffect.UseFile(order));

    /// <param name="Sources">The gate that is asked, and those that are asked after it.</param>
    private sealed record Load(Queue<NodeId> Sources, byte[] Content)
    {
        public int Next { get; set; }

        public List<NodeId> Silent { get; } = [];
    }
}
