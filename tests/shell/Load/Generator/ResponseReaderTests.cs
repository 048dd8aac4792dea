using System.Text;
using CsCheck;
using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class ResponseReaderTests
{
    private static readonly string[] Parts =
    [
        "HTTP/1.1 200 OK\r\n", "HTTP/1.0 500 No\r\n", "HTTP/1.1 100 Continue\r\n\r\n",
        "HTTP/1.1 204 None\r\n", "Content-Length: 5\r\n", "Content-Length: 0\r\n",
        "Transfer-Encoding: chunked\r\n", "Connection: close\r\n", "\r\n", "\n", "hello",
        "5\r\nhello\r\n", "0\r\n", "1;x\r\na\r\n", ":", "ffffffffffffffff", " ",
    ];

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok", 200, 2, true)]
    [InlineData("HTTP/1.1 200 OK\r\ncontent-length:2\r\nCONTENT-LENGTH: 2 \r\n\r\nok", 200, 2, true)]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length : 2\r\n\r\nok", 200, 2, true)]
    [InlineData("HTTP/1.1 200\r\nContent-Length: 0\r\n\r\n", 200, 0, true)]
    [InlineData("HTTP/1.1 404 Not Found\nContent-Length: 1\n\nx", 404, 1, true)]
    [InlineData("HTTP/1.1 204 No Content\r\n\r\n", 204, 0, true)]
    [InlineData("HTTP/1.1 304 Not Modified\r\nContent-Length: 9\r\n\r\n", 304, 0, true)]
    [InlineData("HTTP/1.1 200 OK\r\nConnection: x, Close\r\nContent-Length: 0\r\n\r\n", 200, 0, false)]
    [InlineData("HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n", 200, 0, false)]
    [InlineData("HTTP/1.0 200 OK\r\nConnection: keep-alive\r\nContent-Length: 0\r\n\r\n", 200, 0, true)]
    [InlineData("HTTP/1.1 101 Switching Protocols\r\n\r\n", 101, 0, false)]
    [InlineData(
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nA: b\r\n\r\n"
        + "HTTP/1.1 201 Created\r\nContent-Length: 1\r\n\r\nx", 201, 1, true)]
    [InlineData(
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip, chunked\r\nContent-Length: 9\r\n\r\n"
        + "3;a=b\r\nabc\r\n0A \r\n0123456789\r\n0\r\nTrailer: x\r\n\r\n", 200, 13, true)]
    [InlineData(
        "HTTP/1.1 200 OK\r\nA: b\r\n folded: yes\r\nContent-Length: 1\r\n\r\nx", 200, 1, true)]
    public void A_response_ends_where_its_head_says(string text, int status, int bytes, bool isKept)
    {
        var read = Read(text, isToHead: false);
        Assert.Equal(new Outcome(ResponseProgress.Complete, text.Length, status, bytes, isKept), read);
    }

    [Fact]
    public void What_follows_a_response_is_not_part_of_it()
    {
        var read = Read("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nokHTTP/1.1", isToHead: false);
        Assert.Equal(40, read.Used);
    }

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 2000\r\n\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\n\r\n")]
    public void A_response_to_HEAD_has_no_body(string text) =>
        Assert.Equal(
            new Outcome(ResponseProgress.Complete, text.Length, 200, 0, true), Read(text, isToHead: true));

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\n\r\nall that comes")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip\r\nContent-Length: 1\r\n\r\nall that comes")]
    public void Without_a_length_the_body_lasts_until_the_connection_closes(string text)
    {
        var reader = new ResponseReader();
        reader.Begin(isToHead: false);
        Assert.Equal(ResponseProgress.Partial, reader.Read(Encoding.Latin1.GetBytes(text), out _));
        Assert.True(reader.IsCompleteAtClose());
        Assert.Equal(14, reader.BodyBytes);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("HTTP/1.1 100 Continue\r\n\r\n", false)]
    [InlineData("H", true)]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\no", true)]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n", true)]
    public void A_response_that_is_cut_off_is_not_complete(string text, bool hasBegun)
    {
        var reader = new ResponseReader();
        reader.Begin(isToHead: false);
        Assert.Equal(ResponseProgress.Partial, reader.Read(Encoding.Latin1.GetBytes(text), out _));
        Assert.False(reader.IsCompleteAtClose());
        Assert.Equal(hasBegun, reader.HasBegun);
    }

    [Theory]
    [InlineData("SSH-2.0-OpenSSH_9.2\r\n")]
    [InlineData("HTTP/2.0 200 OK\r\n")]
    [InlineData("HTTP/1.1 20 OK\r\n")]
    [InlineData("HTTP/1.1 2000 OK\r\n")]
    [InlineData("HTTP/1.1 099 OK\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nno colon\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: two\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: -2\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: +2\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 99999999999999999999\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nxyz\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n-1\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nFFFFFFFFFFFFFFFF\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nabc\r\n")]
    public void What_breaks_the_rules_is_invalid(string text) =>
        Assert.Equal(ResponseProgress.Invalid, Read(text, isToHead: false).Progress);

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\nA: ")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1;")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\nA: ")]
    public void No_line_is_read_without_end(string text) =>
        Assert.Equal(
            ResponseProgress.TooLarge, Read(text + new string('x', ResponseLines.BytesMax), false).Progress);

    [Fact]
    public void A_head_of_many_lines_is_too_large_as_well()
    {
        var lines = string.Concat(Enumerable.Repeat("A: b\r\n", ResponseLines.BytesMax / 6));
        Assert.Equal(ResponseProgress.TooLarge, Read($"HTTP/1.1 200 OK\r\n{lines}", false).Progress);
    }

    [Fact]
    public void However_the_bytes_are_split_the_result_is_the_same() =>
        Gen.Select(Text, Gen.Bool, Gen.Int[1, 40].Array[1, 60]).Sample((text, isToHead, cuts) =>
            Assert.Equal(Read(text, isToHead), ReadPieces(text, isToHead, cuts)));

    // Parts of responses in any order: most are nonsense, many are whole, all reach deep.
    private static Gen<string> Text => Gen.OneOf(
            Gen.Int[0, Parts.Length - 1].Select(part => Parts[part]),
            Gen.Byte.Select(b => ((char)b).ToString()))
        .List[0, 12]
        .Select(Gen.Bool, (parts, isResponse) => (isResponse ? Parts[0] : "") + string.Concat(parts));

    private static Outcome Read(string text, bool isToHead) => ReadPieces(text, isToHead, [int.MaxValue]);

    private static Outcome ReadPieces(string text, bool isToHead, int[] lengths)
    {
        var reader = new ResponseReader();
        reader.Begin(isToHead);
        var bytes = Encoding.Latin1.GetBytes(text).AsSpan();
        var (total, progress) = (0, ResponseProgress.Partial);
        for (var i = 0; !bytes.IsEmpty && progress == ResponseProgress.Partial; i++)
        {
            // A copy, so that nobody can rely on bytes that are gone.
            var piece = bytes[..Math.Min(lengths[i % lengths.Length], bytes.Length)].ToArray();
            progress = reader.Read(piece, out var used);
            Assert.InRange(used, 0, piece.Length);
            if (progress == ResponseProgress.Partial) Assert.Equal(piece.Length, used);
            total += used;
            bytes = bytes[piece.Length..];
        }

        return new Outcome(progress, total, reader.Status, reader.BodyBytes, reader.KeepsConnection);
    }

    private sealed record Outcome(
        ResponseProgress Progress, int Used, int Status, long BodyBytes, bool KeepsConnection);
}
