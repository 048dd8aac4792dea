using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Requests;

/// <summary>Takes files from clients. A client gets its answer once most gates have the file on
/// disk.</summary>
/// <param name="onSpread">Learns that most gates have a file of <see cref="Spread"/>, or why not.</param>
[Fingerprinted]
internal sealed partial class FileUploads(
    NodeId self, Topology topology, GateConfig config, GateLoad load, NodeFiles files,
    Action<FileId, string?> onSpread)
{
    /// <summary>How long an upload waits for the other gates, in units of the interval between two
    /// offers.</summary>
    private const int OffersMax = 20;

    private const string NoRoom = "this gate has no room for more files of jobs";

    private readonly SortedMap<FileId, Upload> _uploads = [];
    private readonly DeadlineQueue<FileId> _offerAt = new();

    [NotInFingerprint("follows from the topology")]
    private readonly IReadOnlyList<NodeId> _others = [.. topology.Gates.Where(gate => gate != self)];

    /// <summary>Clients that wait.</summary>
    public int Waiters => _uploads.Values.Sum(upload => upload.Callers.Count);

    public Instant NextDeadline => _offerAt.NextDeadline;

    // With this gate, they are most of all.
    private int CopiesMin => topology.Gates.Count / 2;

    public NodeVerdict OnKeep(Caller caller, ClientRequest.KeepFile keep, Turn turn)
    {
        var file = keep.File;
        var verdict = files.Step(new FileInput.Brought(file, keep.Offset, keep.Piece), turn);
        if (verdict == FileVerdict.Full) return turn.TurnAway(caller, NoRoom);
        if (verdict == FileVerdict.Unknown)
            return turn.TurnAway(caller, "this gate lost the beginning of the file; send it again");
        var held = files.BytesOf(file);
        if (held == file.Bytes) return Await(caller, file, turn);
        turn.Answer(caller, new ClientResponse.FileHeld(held, IsKept: false));
        return NodeVerdict.Accepted;
    }

    /// <summary>Uploads a file of one piece that this gate has made.</summary>
    public void Spread(FileId file, ReadOnlyMemory<byte> content, Turn turn)
    {
        if (_uploads.ContainsKey(file)) return;
        if (files.Step(new FileInput.Brought(file, Offset: 0, content), turn) == FileVerdict.Full)
        {
            onSpread(file, NoRoom);
            return;
        }

        _uploads.Add(file, new Upload());
        if (files.Has(file, turn.Now)) Offer(file, turn);
    }

    public NodeVerdict OnFind(Caller caller, ClientRequest.FindFile find, Turn turn)
    {
        foreach (var file in files.Kept)
            if (file.Sha256 == find.Sha256) return Await(caller, file, turn);
        turn.Answer(caller, new ClientResponse.FileHeld(0, IsKept: false));
        return NodeVerdict.Unknown;
    }

    /// <summary>The file is on this gate's disk, or was given up.</summary>
    public void OnSettled(FileEffect.Settle settled, Turn turn)
    {
        if (!_uploads.ContainsKey(settled.File)) return;
        if (settled.Fault is null) Offer(settled.File, turn);
        else End(settled.File, new ClientResponse.Unavailable(settled.Fault, Refusals.RetryAfter), turn);
    }

    /// <summary>Another gate has the file on disk.</summary>
    public NodeVerdict OnKept(NodeId from, FileId file, Turn turn)
    {
        if (!_uploads.TryGetValue(file, out var upload) || !_others.Contains(from)) return NodeVerdict.Stale;
        upload.Copies.Add(from);
        if (upload.Copies.Count >= CopiesMin)
            End(file, new ClientResponse.FileHeld(file.Bytes, IsKept: true), turn);
        return NodeVerdict.Accepted;
    }

    public void FireDue(Turn turn)
    {
        while (_offerAt.TryPop(turn.Now, out var file)) Offer(file, turn);
    }

    /// <summary>This gate stops.</summary>
    public void Stop(Turn turn)
    {
        foreach (var file in _uploads.Keys.ToList())
            End(file, new ClientResponse.Unavailable(Refusals.Stopping, Refusals.RetryAfter), turn);
    }

    public void CheckInvariants() => Invariant.Holds(_offerAt.Count <= _uploads.Count);

    private NodeVerdict Await(Caller caller, FileId file, Turn turn)
    {
        if (!load.HasRoom) return turn.TurnAway(caller, Refusals.TooManyRequests);
        var isNew = _uploads.TryAdd(file, new Upload());
        _uploads[file].Callers.Add(caller);
        var isThere = files.Step(new FileInput.Promised(file), turn) == FileVerdict.Kept;
        if (isNew && isThere) Offer(file, turn);
        return NodeVerdict.Accepted;
    }

    private void Offer(FileId file, Turn turn)
    {
        var upload = _uploads[file];
        if (upload.Copies.Count >= CopiesMin)
        {
            End(file, new ClientResponse.FileHeld(file.Bytes, IsKept: true), turn);
            return;
        }

        if (upload.Offers++ == OffersMax)
        {
            var copies = upload.Copies.Count + 1;
            var reason = $"only {copies} of {topology.Gates.Count} gates have the file so far";
            End(file, new ClientResponse.Unavailable(reason, Refusals.RetryAfter), turn);
            return;
        }

        _offerAt.Set(file, turn.Now + config.ResendInterval);
        foreach (var gate in _others)
            if (!upload.Copies.Contains(gate))
                turn.Send(gate, new Message.OfFile(new FileMessage(FileWord.Offered, file)));
    }

    private void End(FileId file, ClientResponse response, Turn turn)
    {
        var upload = _uploads[file];
        _uploads.Remove(file);
        _offerAt.Remove(file);
        foreach (var caller in upload.Callers) turn.Answer(caller, response);
        onSpread(file, (response as ClientResponse.Unavailable)?.Reason);
    }

    private sealed class Upload
    {
        public SortedKeys<Caller> Callers { get; } = [];

        /// <summary>Other gates that have the file on disk.</summary>
        public SortedKeys<NodeId> Copies { get; } = [];

        public int Offers { get; set; }
    }
}
