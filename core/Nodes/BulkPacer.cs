using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>Sends the data with which another member catches up: each piece once, and no faster than the link
/// carries it.</summary>
/// <remarks>A stream keeps its order. So the answer to a heartbeat shows that all earlier pieces have arrived
/// or are lost, and its delay shows how long they have held it up.</remarks>
[Fingerprinted]
internal sealed partial class BulkPacer(LedgerReplicas replicas)
{
    private const int BulkBytesMin = 4 * 1024;
    private const long WindowBytesFirst = 64 * 1024;
    private const long WindowBytesMax = 16 * 1024 * 1024;

    /// <summary>Further pieces are dropped. Their receiver asks again.</summary>
    private const int WaitingMax = 2048;

    /// <summary>How long pieces may hold up a heartbeat. A lease has room for that.</summary>
    private static readonly Duration DelayMax = Duration.FromMilliseconds(150);

    /// <summary>An extra heartbeat comes no sooner, because it goes to all members.</summary>
    private static readonly Duration AskAfter = Duration.FromMilliseconds(20);

    private readonly SortedMap<NodeId, Link> _links = [];

    /// <summary>When the member's last piece came. A request of this node may wait behind others.</summary>
    public Instant? PieceCameAt(NodeId from) => _links.GetValueOrDefault(from)?.PieceCameAt;

    public void OnReceived(NodeId from, Message message, Instant now)
    {
        var isBulk = message is Message.OfFile { Told.Piece.Length: >= BulkBytesMin }
            || (message is Message.Replication told && told.Messages.Any(IsBulk));
        if (isBulk && replicas.Peers.Contains(from)) GetLink(from).PieceCameAt = now;
    }

    public void Send(NodeId to, FileMessage told, Turn turn)
    {
        var send = new NodeEffect.Send(to, new Message.OfFile(told), Barrier.None);
        if (told.Piece.Length < BulkBytesMin || !replicas.Peers.Contains(to)) turn.Outbox.Emit(send);
        else Add(new Piece(new Key(told.File, -1, null, told.Offset), told.Piece.Length, send), turn);
    }

    public void Send(NodeId to, Message.Replication all, Barrier barrier, Turn turn)
    {
        if (_links.GetValueOrDefault(to) is not { Waiting.Count: > 0 } && !all.Messages.Any(IsBulk))
        {
            turn.Outbox.Emit(new NodeEffect.Send(to, all, barrier));
            return;
        }

        List<GroupMessage> rest = [];
        foreach (var one in all.Messages)
        {
            // Entries must not pass those before them.
            var isBehind = one.Message is VsrMessage.Prepare
                && GetLink(to).Waiting.Exists(piece => piece.Key.Group == one.Group);
            if (!isBehind && !IsBulk(one)) rest.Add(one);
            else Add(new Piece(CreateKey(one), one.CommandBytes, CreateSend([one])), turn);
        }

        if (rest.Count > 0) turn.Outbox.Emit(CreateSend(rest));

        NodeEffect.Send CreateSend(List<GroupMessage> some) => new(to, all with { Messages = some }, barrier);
    }

    public void OnHeartbeatSent(NodeId to, long sequence)
    {
        foreach (var piece in _links.GetValueOrDefault(to)?.InFlight ?? []) piece.Before ??= sequence;
    }

    /// <param name="roundTrip">Of the heartbeat.</param>
    public void OnAnswered(NodeId from, long sequence, Duration roundTrip, Turn turn)
    {
        var link = GetLink(from);
        if (link.InFlight.Count == 0)
        {
            // The answer may have waited behind the member's own pieces, so the estimate rises slowly.
            link.IdleRoundTrip = Duration.Shorter(roundTrip, (link.IdleRoundTrip + AskAfter) ?? roundTrip);
            // The link may be narrower the next time.
            link.WindowBytes = Math.Min(link.WindowBytes, WindowBytesFirst);
            return;
        }

        var passed = link.InFlight.FindAll(piece => piece.Before <= sequence);
        if (link.InFlight.RemoveAll(piece => piece.Before <= sequence) == 0) return;
        (link.Passed, link.PassedAt) = ([.. passed.Select(piece => piece.Key)], turn.Now);
        var bytes = passed.Sum(piece => piece.Bytes);
        var delay = roundTrip - (link.IdleRoundTrip ??= roundTrip);
        if (delay > DelayMax) link.WindowBytes = Math.Min(link.WindowBytes, bytes) / 2;
        else if (delay < DelayMax / 2 && link.Waiting.Count > 0)
            link.WindowBytes = Math.Clamp(bytes * 2, link.WindowBytes, WindowBytesMax);
        Release(link, turn);
    }

    /// <summary>Entries that are committed already are only sent to a member that is behind.</summary>
    private static bool IsBulk(GroupMessage one) => one.CommandBytes >= BulkBytesMin && one.Message switch
    {
        VsrMessage.Prepare prepare => prepare.Previous.Op < prepare.CommitOp,
        _ => one.Message is VsrMessage.NewState,
    };

    private static Key CreateKey(GroupMessage one) => one.Message is VsrMessage.NewState state
        ? new Key(default, one.Group, state.Part, state.Previous.Op)
        : new Key(default, one.Group, null, ((VsrMessage.Prepare)one.Message).Previous.Op);

    private void Add(Piece piece, Turn turn)
    {
        var link = GetLink(piece.Send.To);
        if (link.InFlight.Exists(sent => sent.Key == piece.Key)) return;
        // The disk has read this piece for a request that came before the answer.
        var isFile = piece.Send.Message is Message.OfFile;
        if (isFile && turn.Now < link.PassedAt + DelayMax && link.Passed.Contains(piece.Key)) return;
        var place = link.Waiting.FindIndex(waiting => waiting.Key == piece.Key);
        if (place >= 0) link.Waiting[place] = piece;
        else if (link.Waiting.Count < WaitingMax) link.Waiting.Add(piece);
        Release(link, turn);
    }

    private void Release(Link link, Turn turn)
    {
        var bytes = link.InFlight.Sum(piece => piece.Bytes);
        while (link.Waiting is [var next, ..] && (bytes == 0 || bytes + next.Bytes <= link.WindowBytes))
        {
            link.Waiting.RemoveAt(0);
            link.InFlight.Add(next);
            bytes += next.Bytes;
            turn.Outbox.Emit(next.Send);
        }

        if (link.Waiting.Count > 0 && link.InFlight[^1].Before is null)
            replicas.SendHeartbeatsBy(turn.Now + AskAfter);
    }

    private Link GetLink(NodeId peer) => _links.GetValueOrDefault(peer) ?? (_links[peer] = new Link());

    /// <summary>Equal for copies of a piece.</summary>
    /// <param name="Part">Of a state; null for a file or for entries.</param>
    /// <param name="Place">In the file or the log.</param>
    private readonly record struct Key(FileId File, int Group, int? Part, long Place);

    private sealed record Piece(
        Key Key, long Bytes, [field: NotInFingerprint("follows from Key")] NodeEffect.Send Send)
    {
        /// <summary>The first heartbeat that was sent after it.</summary>
        public long? Before { get; set; }
    }

    private sealed class Link
    {
        public List<Piece> Waiting { get; } = [];

        public List<Piece> InFlight { get; } = [];

        /// <summary>Those that the last answer has confirmed.</summary>
        public List<Key> Passed { get; set; } = [];

        public Instant PassedAt { get; set; }

        /// <summary>One piece may be larger.</summary>
        public long WindowBytes { get; set; } = WindowBytesFirst;

        public Duration? IdleRoundTrip { get; set; }

        public Instant? PieceCameAt { get; set; }
    }
}
