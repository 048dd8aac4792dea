using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Foundations.Files;

public sealed class FileStoreTests
{
    private const int Piece = FileLimits.PieceBytes;

    private static readonly NodeId First = NodeId.Of("gate-1");
    private static readonly NodeId Second = NodeId.Of("gate-2");
    private static readonly NodeId Worker = NodeId.Of("worker-1");
    private static readonly FileId Small = FileOf('a', 1000);

    private readonly Outbox<FileEffect> _outbox = new();
    private readonly List<FileId> _needed = [];
    private FileStore _store;
    private Instant _now = Instant.Zero;

    public FileStoreTests() => _store = StoreOf(FileConfig.Default, First, Second);

    [Fact]
    public void A_wanted_file_is_fetched_in_pieces_and_settled_once_it_is_on_disk()
    {
        var file = FileOf('b', Piece + 10);

        Assert.Equal([Asks(First, file, 0), Asks(First, file, Piece)], When(new FileInput.Wanted(file)));
        Assert.Equal(["WritePiece 0"], Names(Receive(First, file, 0, Piece)));
        Assert.Equal([$"WritePiece {Piece}"], Names(Receive(First, file, Piece, 10)));
        Assert.False(_store.Has(file, _now));
        Assert.Equal([new FileEffect.Settle(file, null)], When(new FileInput.Stored(file)));
        Assert.True(_store.Has(file, _now));
    }

    [Fact]
    public void A_slow_file_arrives_as_long_as_its_pieces_come()
    {
        var file = FileOf('b', Piece * 4);
        When(new FileInput.Wanted(file));
        for (var offset = 0; offset < file.Bytes; offset += Piece)
        {
            _now += FileConfig.GiveUpAfter / 2;
            When(new FileInput.Tick());
            Receive(First, file, offset, Piece);
        }

        Assert.Contains(new FileEffect.Settle(file, null), When(new FileInput.Stored(file)));
    }

    [Fact]
    public void An_empty_file_has_one_empty_piece()
    {
        var file = FileOf('b', 0);
        Assert.Equal([Asks(First, file, 0)], When(new FileInput.Wanted(file)));

        Assert.Equal(["WritePiece 0"], Names(Receive(First, file, 0, 0)));
    }

    [Fact]
    public void After_a_silence_another_node_is_asked_for_the_first_missing_piece()
    {
        var file = FileOf('b', Piece * 2);
        When(new FileInput.Wanted(file));
        Receive(First, file, 0, Piece);
        _now += FileConfig.SilenceMax;

        Assert.Equal([Asks(Second, file, Piece)], When(new FileInput.Tick()));
    }

    [Fact]
    public void A_file_is_given_up_when_nobody_has_it()
    {
        When(new FileInput.Wanted(Small));
        Assert.Equal([Asks(Second, Small, 0)], Tell(First, FileWord.Missing));

        Assert.Equal(
            [new FileEffect.Delete(Small), new FileEffect.Settle(Small, "no other node has it")],
            Tell(Second, FileWord.Missing));
        Assert.Equal(Instant.Never, _store.NextDeadline);
    }

    [Fact]
    public void A_damaged_copy_is_fetched_again_from_another_node()
    {
        When(new FileInput.Wanted(Small));
        Receive(First, Small, 0, 1000);

        Assert.Equal([Asks(Second, Small, 0)], When(new FileInput.Lost(Small, "wrong content")));
        Receive(Second, Small, 0, 1000);
        Assert.Equal(
            [new FileEffect.Delete(Small), new FileEffect.Settle(Small, "wrong content")],
            When(new FileInput.Lost(Small, "wrong content")));
    }

    [Fact]
    public void Who_asks_too_early_gets_the_file_when_it_has_come()
    {
        Assert.Equal([Asks(First, Small, 0)], Tell(Worker, FileWord.Asked));
        Receive(First, Small, 0, 1000);

        Assert.Equal(
            [new FileEffect.ReadPiece(Worker, Small, 0), new FileEffect.Settle(Small, null)],
            When(new FileInput.Stored(Small)));
        Assert.Equal(
            [Sends(Worker, new FileMessage(FileWord.Sent, Small, 0, _piece))],
            When(new FileInput.PieceRead(Worker, Small, 0, _piece)));
    }

    [Fact]
    public void Who_asks_too_early_gets_every_piece_that_it_asked_for()
    {
        var file = FileOf('b', Piece * 2);
        foreach (var offset in (long[])[0, Piece])
            When(new FileInput.Received(Worker, new FileMessage(FileWord.Asked, file, offset)));
        Receive(First, file, 0, Piece);
        Receive(First, file, Piece, Piece);

        Assert.Equal(
            [
                new FileEffect.ReadPiece(Worker, file, 0),
                new FileEffect.ReadPiece(Worker, file, Piece),
                new FileEffect.Settle(file, null),
            ],
            When(new FileInput.Stored(file)));
    }

    [Fact]
    public void Who_sends_a_piece_is_asked_for_the_next_ones()
    {
        var file = FileOf('b', Piece * 2);
        When(new FileInput.Wanted(file));
        _now += FileConfig.SilenceMax;
        When(new FileInput.Tick());

        Assert.Equal(Asks(First, file, Piece), Receive(First, file, 0, Piece)[^1]);
    }

    [Fact]
    public void Nodes_that_ask_each_other_do_not_wait_for_each_other() => Assert.Equal(
        [Sends(First, new FileMessage(FileWord.Missing, Small))], Tell(First, FileWord.Asked));

    [Fact]
    public void Who_offers_a_file_is_told_when_it_is_on_disk()
    {
        Assert.Equal([Asks(Second, Small, 0)], Tell(Second, FileWord.Offered));
        Receive(Second, Small, 0, 1000);
        var kept = Sends(Second, new FileMessage(FileWord.Kept, Small));

        Assert.Equal([kept, new FileEffect.Settle(Small, null)], When(new FileInput.Stored(Small)));
        Assert.Equal([kept], Tell(Second, FileWord.Offered));
    }

    [Fact]
    public void A_piece_that_is_not_the_next_one_is_not_written()
    {
        var file = FileOf('b', Piece * 2);
        When(new FileInput.Brought(file, 0, new byte[Piece]));

        Assert.Empty(When(new FileInput.Brought(file, 0, new byte[Piece])));
        Assert.Empty(When(new FileInput.Brought(file, Piece, new byte[5])));
        Assert.Equal(Piece, _store.BytesOf(file));
    }

    [Fact]
    public void A_client_does_not_go_on_with_a_file_that_the_disk_lost()
    {
        var file = FileOf('b', Piece * 3);
        When(new FileInput.Brought(file, 0, new byte[Piece]));
        When(new FileInput.Lost(file, "no space"));

        Assert.Empty(When(new FileInput.Brought(file, Piece, new byte[Piece])));
        Assert.Equal(0, _store.Bytes);
    }

    [Fact]
    public void A_full_store_refuses_a_file()
    {
        _store = StoreOf(new FileConfig(1999), First);
        When(new FileInput.Found([FileOf('1', 1000)]));

        var refusal = new FileEffect.Settle(Small, "there is no room for more files");
        Assert.Equal([refusal with { Lack = FileLack.NoRoom }], When(new FileInput.Wanted(Small)));
    }

    [Fact]
    public void An_upload_waits_a_minute_for_its_job()
    {
        When(new FileInput.Brought(Small, 0, _piece));
        When(new FileInput.Stored(Small));

        Assert.Equal(_now + Duration.FromMinutes(1), _store.NextDeadline);
        _now = _store.NextDeadline;
        Assert.Equal([new FileEffect.Delete(Small)], When(new FileInput.Tick()));
    }

    [Fact]
    public void A_file_stays_while_its_job_is_open_and_goes_within_20_seconds_after_it()
    {
        When(new FileInput.Found([Small]));
        _needed.Add(Small);
        When(new FileInput.Submitted([Small]));

        _now += Duration.FromSeconds(20);
        Assert.Empty(When(new FileInput.Tick()));
        _needed.Clear();
        _now += Duration.FromSeconds(20);

        Assert.Equal([new FileEffect.Delete(Small)], When(new FileInput.Tick()));
        Assert.Equal(Instant.Never, _store.NextDeadline);
    }

    [Fact]
    public void A_file_that_is_gone_from_the_disk_is_fetched_again_before_its_use()
    {
        _store = StoreOf(FileConfig.Default, First);
        When(new FileInput.Found([Small]));

        Assert.Equal([new FileEffect.Check(Small)], When(new FileInput.Doubted(Small)));
        Assert.Equal([Asks(First, Small, 0)], When(new FileInput.Lost(Small, "it is gone")));
        Receive(First, Small, 0, 1000);
        Assert.Equal([new FileEffect.Settle(Small, null)], When(new FileInput.Stored(Small)));
    }

    [Fact]
    public void A_file_that_cannot_be_read_is_fetched_again_for_its_reader()
    {
        When(new FileInput.Found([Small]));
        Tell(Worker, FileWord.Asked);

        Assert.Equal(
            [new FileEffect.Delete(Small), Asks(First, Small, 0)],
            When(new FileInput.PieceRead(Worker, Small, 0, null)));
        Receive(First, Small, 0, 1000);
        Assert.Contains(new FileEffect.ReadPiece(Worker, Small, 0), When(new FileInput.Stored(Small)));
    }

    private readonly ReadOnlyMemory<byte> _piece = new byte[1000];

    private static FileId FileOf(char digit, long bytes) => new(new string(digit, 64), bytes);

    private static FileEffect.Send Sends(NodeId to, FileMessage message) => new(to, message);

    private static FileEffect.Send Asks(NodeId node, FileId file, long offset) =>
        Sends(node, new FileMessage(FileWord.Asked, file, offset));

    private static IEnumerable<string> Names(IEnumerable<FileEffect> effects) => effects.Select(effect =>
        effect is FileEffect.WritePiece write ? $"WritePiece {write.Offset}" : $"{effect}");

    private FileStore StoreOf(FileConfig config, params NodeId[] sources) =>
        new(config, sources, () => _needed);

    private List<FileEffect> Tell(NodeId from, FileWord word) =>
        When(new FileInput.Received(from, new FileMessage(word, Small)));

    private List<FileEffect> Receive(NodeId from, FileId file, long offset, int bytes) =>
        When(new FileInput.Received(from, new FileMessage(FileWord.Sent, file, offset, new byte[bytes])));

    private List<FileEffect> When(FileInput input)
    {
        _outbox.Clear();
        _store.Step(input, _now, _outbox);
        _store.CheckInvariants();
        return [.. _outbox.Effects];
    }
}
