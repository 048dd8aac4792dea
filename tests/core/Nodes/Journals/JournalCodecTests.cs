using System.Text.Json;
using CsCheck;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Journals;

public sealed class JournalCodecTests
{
    private static readonly NodeId Peer = NodeId.Of("gate-2");
    private static readonly FileId File = new(new string('a', 64), 9);
    private static readonly AttemptKey Attempt = new(new SlotKey(new JobId(1, 2), 0, 1), 3, 1);
    private static readonly byte[] Bytes = [1, 2, 3];
    private static readonly AttemptStats Stats = AttemptStats.None with { Dropped = 4 };

    private static readonly TreeReading Tree = new(
        new Instant(1), [new ProcessReading(2, 3, 4, 5, 6, 7, true)],
        new GroupReading(8, 9, 10, 11) { KilledAtLimit = 12 });

    private static readonly NodeInput[] Inputs =
    [
        new NodeInput.Started(
            new RecoveredLog(4, Bytes, [new WalRecord(WalRecordKind.LogEntry, Bytes)]) { Incarnation = 2 },
            ulong.MaxValue, new BootId(5), new WallTime(6)) { Files = [File] },
        new NodeInput.Received(Peer, new Message.ReplicaHeartbeat(7)),
        new NodeInput.Tick(new WallTime(8)),
        new NodeInput.Durable(9),
        new NodeInput.SnapshotDurable(10),
        new NodeInput.DiskSpaceChanged(true),
        new NodeInput.WorkloadReported(Attempt, Stats),
        new NodeInput.WorkloadExited(Attempt, null, Stats, default, null),
        new NodeInput.WorkloadExited(Attempt, -9, Stats, Bytes, "") { IsOutOfLease = true, End = new(1, 2) },
        new NodeInput.ResourcesSampled([], null),
        new NodeInput.ResourcesSampled([], null) { Certificate = new(new(1), new(2), new(3), "root") },
        new NodeInput.ResourcesSampled([new(Attempt, Tree)], new(new Instant(1), 2, 3, 4)) { Enforcer = "x" },
        new NodeInput.FileUsed(new FileInput.Stored(File)),
        new NodeInput.FileUsed(new FileInput.Lost(File, "no room")),
        new NodeInput.FileUsed(new FileInput.PieceRead(Peer, File, 3, Bytes)),
        new NodeInput.FileUsed(new FileInput.PieceRead(Peer, File, 3, null)),
        new NodeInput.ClientRequested(11, new ClientRequest.ListJobs(12, true)),
        new NodeInput.PeerLost(Peer),
        new NodeInput.SendFailed(Peer, new Message.ReplicaHeartbeat(13)),
        new NodeInput.StopAsked(Duration.FromSeconds(5)),
        new NodeInput.Shutdown(),
    ];

    private static readonly JournalEntry[] Others =
    [
        new JournalEntry.Opened(
            "1", Peer, NodeRole.Worker, "a", new("c", [Peer], [new("a", [Peer]), new("b", [])], 7, 3), "{}"),
        new JournalEntry.Stepped(NodeVerdict.Stale, 1, 2),
        new JournalEntry.Stepped(NodeVerdict.Refused, 3, null),
        new JournalEntry.Threw("broken"),
        new JournalEntry.Filled(),
    ];

    [Fact]
    public void Every_other_entry_comes_back_as_it_was() => Assert.All(Others, entry => Assert.Equal(
        JsonSerializer.Serialize<object>(entry),
        JsonSerializer.Serialize<object?>(JournalCodec.Decode(Encode(entry), out _))));

    [Theory]
    [InlineData(4, "field 1 is missing")]
    [InlineData(6, "entry of unknown kind 6")]
    public void An_entry_without_its_fields_or_of_an_unknown_kind_is_a_fault(byte kind, string expected)
    {
        Assert.Null(JournalCodec.Decode([kind], out var fault));
        Assert.Contains(expected, fault, StringComparison.Ordinal);
    }

    [Fact]
    public void An_input_of_an_unknown_kind_is_named_as_such()
    {
        var bytes = Encode(new JournalEntry.Given(default, new NodeInput.Shutdown()));
        // This input has no fields, so its kind comes last.
        bytes[^1] = 99;

        Assert.Null(JournalCodec.Decode(bytes, out var fault));
        Assert.Equal("input: is of unknown kind 99", fault);
    }

    [Fact]
    public void Every_kind_of_input_comes_back_as_it_was()
    {
        Assert.Empty(typeof(NodeInput).GetNestedTypes().Except(Inputs.Select(input => input.GetType())));
        Assert.All(Inputs, input =>
        {
            var entry = JournalCodec.Decode(Encode(new JournalEntry.Given(new(1), input)), out var fault);
            Assert.Equal("", fault);
            var given = Assert.IsType<JournalEntry.Given>(entry);
            Assert.Equal((new Instant(1), TextOf(input)), (given.Now, TextOf(given.Input)));
        });
    }

    [Fact]
    public void Changed_bytes_give_an_entry_or_a_fault()
    {
        JournalEntry[] entries = [.. Inputs.Select(one => new JournalEntry.Given(default, one)), .. Others];
        var changes = Gen.Select(Gen.Int[0, 999], Gen.Byte).Array[0, 3];
        Gen.Select(Gen.Int[0, entries.Length - 1], changes, Gen.Int[0, 300]).Sample(
            (entry, changed, length) =>
            {
                var bytes = Encode(entries[entry]);
                foreach (var (at, value) in changed) bytes[at % bytes.Length] = value;
                var read = JournalCodec.Decode([.. bytes.Take(length)], out var fault);
                Assert.Equal(read is null, fault.Length > 0);
                if (read is not null) Assert.NotNull(JournalCodec.Decode(Encode(read), out _));
            },
            iter: 50_000);
    }

    // JSON shows the elements of lists, and the text of a record shows the fields of derived types.
    private static string TextOf(NodeInput input) =>
        input is NodeInput.Started or NodeInput.ResourcesSampled or NodeInput.WorkloadExited
            or NodeInput.WorkloadReported
            ? JsonSerializer.Serialize<object>(input)
            : input.ToString();

    private static byte[] Encode(JournalEntry entry)
    {
        var writer = new FieldWriter();
        JournalCodec.Encode(entry, writer);
        return writer.ToArray();
    }
}
