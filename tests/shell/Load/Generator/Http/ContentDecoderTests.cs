using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http;

public sealed class ContentDecoderTests
{
    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    [InlineData("raw")]
    [InlineData("br")]
    [InlineData("gzip, br")]
    [InlineData("br, raw, gzip")]
    public void A_whole_body_is_unpacked_and_every_cut_is_noticed(string codings)
    {
        foreach (var length in (int[])[1, 300, 4096, 8192, 65_536, 200_000])
        {
            var plain = Text(length);
            var packed = Packing.Pack(plain, codings);

            Assert.Equal(plain, Unpack(packed, Packing.HeaderOf(codings), out var fault));
            Assert.Null(fault);
            foreach (var cut in Enumerable.Range(1, packed.Length - 1)
                .Where(cut => cut < 200 || cut > packed.Length - 20 || cut % 8192 == 0))
            {
                _ = Unpack(packed[..cut], Packing.HeaderOf(codings), out fault);
                Assert.True(fault is not null, $"{cut} of {packed.Length} bytes");
            }
        }
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    public void A_changed_byte_never_gives_another_body(string coding)
    {
        var plain = Text(500);
        for (var at = 0; at < Packing.Pack(plain, coding).Length; at++)
        {
            var packed = Packing.Pack(plain, coding);
            packed[at] ^= 0x10;

            var body = Unpack(packed, Packing.HeaderOf(coding), out var fault);

            Assert.True(fault is not null || body.SequenceEqual(plain), $"byte {at}");
        }
    }

    [Theory]
    [InlineData("Content-Encoding: GZIP\nContent-Encoding: identity, br")]
    [InlineData("Transfer-Encoding: br, chunked\ncontent-encoding: x-gzip")]
    public void Codings_can_stand_in_several_headers(string headers) =>
        Assert.Equal(Text(9), Unpack(Packing.Pack(Text(9), "gzip, br"), headers, out _));

    [Fact]
    public void Gzip_can_have_several_parts_and_bytes_after_them()
    {
        var part = Packing.Pack(Text(9), "gzip");

        var body = Unpack([.. part, .. part, .. "\r\n"u8], "Content-Encoding: gzip", out var fault);

        Assert.Equal([.. Text(9), .. Text(9)], body);
        Assert.Null(fault);
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("br")]
    public void A_small_body_cannot_fill_the_memory(string coding)
    {
        var body = Unpack(Packing.Pack(new byte[4_000_000], coding), Packing.HeaderOf(coding), out var fault);

        Assert.Equal("the body is too long", fault);
        Assert.InRange(body.Length, 0, 3_000_000);
    }

    [Theory]
    [InlineData(200, false, 0)]
    [InlineData(200, true, 100)]
    [InlineData(500, false, 100)]
    public void The_start_of_a_body_can_be_shown(int status, bool isWanted, int length)
    {
        var capture = new ResponseCapture { WantsStart = isWanted };
        capture.AddHeader("Content-Encoding: gzip"u8);
        capture.AddHeader("Content-Type: text/html;"u8);
        capture.AddHeader("\tcharset=windows-1251"u8);
        capture.BeginBody(status);
        capture.AddBody(Packing.Pack([0xC6, .. Text(100_000)], "gzip"));

        Assert.Equal($"Ж{Encoding.ASCII.GetString(Text(99))}"[..length], capture.BodyText(100));
    }

    private static byte[] Text(int length)
    {
        var rng = new Rng(1);
        return [.. Enumerable.Range(0, length).Select(_ => (byte)rng.Between('a', 'h'))];
    }

    private static byte[] Unpack(byte[] body, string headers, out string? fault) =>
        ContentDecoder.Unpack(body, Encoding.ASCII.GetBytes($"{headers}\n"), 1_000_000, out fault).ToArray();
}
