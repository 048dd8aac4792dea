using System.Net.ServerSentEvents;
using System.Text;
using CsCheck;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

public sealed class EventParserTests
{
    // Each type comes with data. The runtime keeps a type without data for the next event, and the
    // standard does not.
    private static readonly string[] Pieces =
    [
        "data", "data:", "data: ", "data:a\n", "event\ndata:", "event: b\ndata:", "id:1", "retry:5", ":",
        " ", "\n", "\n\n", "\r", "\r\n", "\r\n\r\n", "x", "é", "\uFEFF", "Data:",
    ];

    private static readonly Gen<string> Streams =
        Gen.Int[0, Pieces.Length - 1].Array[0, 30]
            .Select(chosen => string.Concat(chosen.Select(i => Pieces[i])));

    [Theory]
    [InlineData("data: a\n\n", "message=a")]
    [InlineData("data:a\ndata:  b\n\n", "message=a\n b")]
    [InlineData("event: add\r\ndata: 1\r\n\r\ndata: 2\r\r", "add=1|message=2")]
    [InlineData("\uFEFFdata\n\ndata\ndata\n\n", "message=|message=\n")]
    [InlineData(": keep alive\n\nevent: lost\n\nid: 7\nretry: 5\ndata: a\n\n", "message=a")]
    [InlineData("data: a\n\ndata: not ended\n", "message=a")]
    public void Events_are_read_as_the_standard_says(string stream, string events) =>
        Assert.Equal(events, string.Join('|', Read(StreamFormat.Events, stream, pieceLength: 100)));

    [Fact]
    public void Empty_lines_do_not_count_and_the_last_line_needs_no_end() =>
        Assert.Equal(["message=a", "message=b", "message=c"], Read(StreamFormat.Lines, "a\r\n\nb\nc", 1));

    [Fact]
    public void Any_stream_in_any_pieces_has_the_events_that_the_runtime_finds() =>
        Gen.Select(Streams, Gen.Int[1, 12]).Sample((stream, pieceLength) =>
        {
            using var bytes = new MemoryStream(Encoding.UTF8.GetBytes(stream));
            // The runtime gives an empty type where the standard says "message".
            var expected = SseParser.Create(bytes).Enumerate()
                .Select(one => $"{(one.EventType == "" ? "message" : one.EventType)}={one.Data}");

            Assert.Equal(expected, Read(StreamFormat.Events, stream, pieceLength));
        }, iter: 5000);

    [Theory]
    [InlineData("x")]
    [InlineData("data: x\n")]
    public void A_line_or_an_event_without_an_end_is_given_up(string piece)
    {
        var parser = new EventParser();
        parser.Begin(StreamFormat.Events);
        var block = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(piece, 4096)));

        for (var i = 0; i <= EventParser.BytesMax / 4096; i++)
        {
            ReadOnlySpan<byte> bytes = block;
            Assert.False(parser.TryNext(ref bytes));
        }

        Assert.True(parser.IsTooLong);
    }

    private static List<string> Read(StreamFormat format, string stream, int pieceLength)
    {
        var (parser, events) = (new EventParser(), new List<string>());
        parser.Begin(format);
        foreach (var piece in Encoding.UTF8.GetBytes(stream).Chunk(pieceLength))
        {
            ReadOnlySpan<byte> bytes = piece;
            while (parser.TryNext(ref bytes)) events.Add(Shown(parser));
        }

        if (parser.TryEnd()) events.Add(Shown(parser));
        return events;
    }

    private static string Shown(EventParser parser) =>
        $"{parser.Type}={Encoding.UTF8.GetString(parser.Data)}";
}
