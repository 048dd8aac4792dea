using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Http2;
using Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http2;

public sealed class HpackTests
{
    private const string Date = "date: Mon, 21 Oct 2013 20:13:2";
    private const string Location = "location: https://www.example.com";

    // RFC 7541, C.3 and C.4.
    private static readonly string[] Requests =
    [
        ":method: GET|:scheme: http|:path: /|:authority: www.example.com",
        ":method: GET|:scheme: http|:path: /|:authority: www.example.com|cache-control: no-cache",
        ":method: GET|:scheme: https|:path: /index.html|:authority: www.example.com|custom-key: custom-value",
    ];

    private static readonly string[] PlainRequests =
    [
        "828684410f7777772e6578616d706c652e636f6d",
        "828684be58086e6f2d6361636865",
        "828785bf400a637573746f6d2d6b65790c637573746f6d2d76616c7565",
    ];

    private static readonly string[] CodedRequests =
    [
        "828684418cf1e3c2e5f23a6ba0ab90f4ff",
        "828684be5886a8eb10649cbf",
        "828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf",
    ];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_requests_of_the_RFC_are_read(bool isCoded)
    {
        var decoder = new HpackDecoder();

        var read = (isCoded ? CodedRequests : PlainRequests)
            .Select(block => (HeaderList.Of(decoder, Convert.FromHexString(block)), decoder.Table.Size));

        Assert.Equal([(Requests[0], 57), (Requests[1], 110), (Requests[2], 164)], read.ToList());
    }

    [Fact]
    public void The_requests_of_the_RFC_are_written()
    {
        var encoder = new HpackEncoder();

        var written = Requests.Select(request => Convert.ToHexStringLower(Encode(encoder, request)));

        Assert.Equal(CodedRequests, written.ToList());
    }

    // RFC 7541, C.6.
    [Fact]
    public void The_responses_of_the_RFC_evict_entries()
    {
        var decoder = new HpackDecoder();
        decoder.Table.Resize(256);
        string[] blocks =
        [
            "488264025885aec3771a4b6196d07abe941054d444a8200595040b8166e082a62d1bff6e919d29ad171863c78f0b97c8"
            + "e9ae82ae43d3",
            "4883640effc1c0bf",
            "88c16196d07abe941054d444a8200595040b8166e084a62d1bffc05a839bd9ab77ad94e7821dd7f2e6c7b335dfdfcd5b"
            + "3960d5af27087f3672c1ab270fb5291f9587316065c003ed4ee5b1063d5007",
        ];

        var read = blocks
            .Select(block => (HeaderList.Of(decoder, Convert.FromHexString(block)), decoder.Table.Size));

        Assert.Equal(
            [
                ($":status: 302|cache-control: private|{Date}1 GMT|{Location}", 222),
                ($":status: 307|cache-control: private|{Date}1 GMT|{Location}", 222),
                ($":status: 200|cache-control: private|{Date}2 GMT|{Location}|content-encoding: gzip|"
                    + "set-cookie: foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1", 215),
            ],
            read.ToList());
    }

    [Theory]
    [InlineData("80", "index 0")]
    [InlineData("be", "an index beyond the table")]
    [InlineData("ffffffffff7f", "a number that is too long")]
    [InlineData("3fe21f", "a table of 4,097 bytes")]
    [InlineData("8220", "a new size after a header")]
    [InlineData("040561", "a text that is cut off")]
    [InlineData("048118", "padding with zeros")]
    [InlineData("04821fff", "a whole byte of padding")]
    [InlineData("0484ffffffff", "the end symbol")]
    public void A_wrong_block_is_refused(string block, string why) =>
        Assert.False(new HpackDecoder().TryDecode(Convert.FromHexString(block), null), why);

    [Fact]
    public void Any_headers_arrive_as_they_are_while_the_table_changes_its_size()
    {
        var rng = new Rng(7541);
        var (encoder, decoder) = (new HpackEncoder(), new HpackDecoder());
        var known = Enumerable.Range(0, 40).Select(_ => AnyText(rng)).Append("cookie").ToList();
        for (var i = 0; i < 2000; i++)
        {
            while (rng.Chance(1, 20)) encoder.Limit(rng.Pick([0, 40, 300, 4096, 1 << 20]));
            var headers = string.Join('|', Enumerable.Range(0, (int)rng.Between(1, 6))
                .Select(_ => $"{rng.Pick(known)}: {(rng.Chance(1, 3) ? AnyText(rng) : rng.Pick(known))}"));

            Assert.Equal(headers, HeaderList.Of(decoder, Encode(encoder, headers)));
            Assert.Equal(encoder.Table.Size, decoder.Table.Size);
        }
    }

    [Fact]
    public void Any_bytes_are_read_or_refused_and_keep_the_table_within_its_size()
    {
        var (rng, read) = (new Rng(1), 0);
        for (var i = 0; i < 20_000; i++)
        {
            var decoder = new HpackDecoder();
            var bytes = Convert.FromHexString(string.Concat(i % 2 == 0 ? CodedRequests : PlainRequests));
            for (var left = rng.Between(1, 3); left > 0; left--)
                bytes[rng.Below(bytes.Length)] = (byte)rng.Below(256);

            if (HeaderList.Of(decoder, bytes) is not null) read++;

            Assert.InRange(decoder.Table.Size, 0, decoder.Table.Capacity);
        }

        Assert.InRange(read, 1000, 19_000);
    }

    [Fact]
    public void A_request_becomes_the_headers_of_HTTP_2_with_its_path_as_written()
    {
        var request = ("PUT /a/../%7e?b HTTP/1.1\r\nX-A:  1 \r\nHost: h:8\r\nConnection: close\r\n"
            + "TE: gzip\r\nTE: trailers\r\nUpgrade: x\r\nContent-Length: 4\r\n\r\n\r\n\r\n");

        var block = new RequestBlocks(isTls: true).Of(Encoding.ASCII.GetBytes(request), out var headLength);

        Assert.Equal(request.Length - 4, headLength);
        Assert.Equal(
            ":method: PUT|:scheme: https|:authority: h:8|:path: /a/../%7e?b|x-a: 1|te: trailers|"
            + "content-length: 4",
            HeaderList.Of(new HpackDecoder(), block));
    }

    [Fact]
    public void A_head_that_comes_again_is_not_encoded_again()
    {
        var blocks = new RequestBlocks(isTls: false);

        for (var i = 0; i < 100; i++)
            _ = blocks.Of(Encoding.ASCII.GetBytes($"GET /{i % 3} HTTP/1.1\r\nHost: h\r\n\r\n"), out _);

        // The first block adds the host to the table.
        Assert.Equal(4, blocks.Encoded);
    }

    [Fact]
    public void A_kept_block_is_never_used_after_the_table_has_changed()
    {
        var rng = new Rng(2);
        var (blocks, decoder) = (new RequestBlocks(isTls: false), new HpackDecoder());
        for (var i = 0; i < 5000; i++)
        {
            if (rng.Chance(1, 50)) blocks.Limit(rng.Pick([0, 100, 4096]));
            var (path, value) = (rng.Below(6), rng.Chance(1, 10) ? i : rng.Below(2));
            var request = Encoding.ASCII.GetBytes($"GET /{path} HTTP/1.1\r\nHost: h\r\nA: {value}\r\n\r\n");

            Assert.Equal(
                $":method: GET|:scheme: http|:authority: h|:path: /{path}|a: {value}",
                HeaderList.Of(decoder, blocks.Of(request, out _)));
        }
    }

    // Mostly letters, so that the Huffman code is shorter and also its long codes are used.
    private static string AnyText(Rng rng) => string.Concat(
        Enumerable.Range(0, (int)rng.Below(rng.Chance(1, 40) ? 5000 : 40))
            .Select(_ => (char)(rng.Chance(1, 20) ? rng.Below(256) : rng.Between('a', 'i')))
            .Where(c => c is not ('|' or ':')));

    private static byte[] Encode(HpackEncoder encoder, string headers)
    {
        var block = new ByteBuffer();
        encoder.Begin(block);
        foreach (var pair in headers.Split('|').Select(header => header.Split(": ", 2)))
            encoder.Add(block, Encoding.Latin1.GetBytes(pair[0]), Encoding.Latin1.GetBytes(pair[1]), true);
        return block.Written.ToArray();
    }
}
