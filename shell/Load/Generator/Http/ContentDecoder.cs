using System.Buffers;
using System.IO.Compression;
using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Load.Meters;

namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>Takes the codings off a body (RFC 9110, 8.4).</summary>
internal static class ContentDecoder
{
    // As curl; each one can make the body 1000 times longer.
    private const int CodingsMax = 5;

    private const int ReadBytes = 4096;

    private enum Outcome : byte { Whole, Cut, Damaged, TooLong, Unknown }

    /// <summary>As much as can be unpacked; the body itself if it has no coding or that is damaged from its
    /// start.</summary>
    /// <param name="fault">Why that is not all; null if it is.</param>
    public static ReadOnlyMemory<byte> Unpack(
        ReadOnlyMemory<byte> body, ReadOnlySpan<byte> headers, int bytesMax, out string? fault)
    {
        fault = null;
        List<string>? codings = null;
        AddCodings(ref codings, headers, "Content-Encoding");
        AddCodings(ref codings, headers, "Transfer-Encoding");
        if (codings is null || body.IsEmpty) return body;
        if (codings.Count > CodingsMax)
        {
            fault = "the body is packed too many times";
            return body;
        }

        foreach (var coding in Enumerable.Reverse(codings))
        {
            var plain = new ArrayBufferWriter<byte>(Math.Clamp(4 * body.Length, ReadBytes, 64 * 1024));
            var outcome = Unpack(coding, body, plain, bytesMax);
            fault ??= FaultOf(outcome, coding);
            if (outcome is Outcome.Damaged or Outcome.Unknown && plain.WrittenCount == 0) break;
            body = plain.WrittenMemory;
        }

        return body;
    }

    private static string? FaultOf(Outcome outcome, string coding) => outcome switch
    {
        Outcome.Whole => null,
        Outcome.Cut => $"the body cannot be unpacked: {coding} is cut off",
        Outcome.Damaged => $"the body cannot be unpacked: {coding} is damaged",
        Outcome.TooLong => RequestErrors.BodyTooLong,
        Outcome.Unknown => $"the body cannot be unpacked: {RequestErrors.Shown(coding)} is not supported; "
            + "ask for gzip, deflate or br",
    };

    private static void AddCodings(ref List<string>? codings, ReadOnlySpan<byte> headers, string name)
    {
        while (HeaderLines.TryNext(ref headers, name, out var value))
        {
            if (value.SequenceEqual("chunked"u8)) continue;
            foreach (var range in value.Split((byte)','))
            {
                var coding = Encoding.Latin1.GetString(value[range]).Trim().ToLowerInvariant();
                if (coding is not ("" or "identity" or "none" or "chunked")) (codings ??= []).Add(coding);
            }
        }
    }

    private static Outcome Unpack(
        string coding, ReadOnlyMemory<byte> body, ArrayBufferWriter<byte> plain, int bytesMax)
    {
        if (coding == "br") return UnpackBrotli(body.Span, plain, bytesMax);
        if (coding is not ("gzip" or "x-gzip" or "deflate")) return Outcome.Unknown;
        using var packed = new EncodedStream(body, isGzip: coding != "deflate");
        // Some servers leave out the frame of zlib, and browsers accept that.
        using Stream unpacked = coding != "deflate" ? new GZipStream(packed, CompressionMode.Decompress)
            : IsZlib(body.Span) ? new ZLibStream(packed, CompressionMode.Decompress)
            : new DeflateStream(packed, CompressionMode.Decompress);
        try
        {
            while (unpacked.Read(plain.GetSpan(ReadBytes)) is > 0 and var read)
            {
                plain.Advance(read);
                if (plain.WrittenCount > bytesMax) return Outcome.TooLong;
            }
        }
        // A stream that needs a dictionary is an IOException.
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            return packed.HasEnded ? Outcome.Cut : Outcome.Damaged;
        }

        return packed.IsCut ? Outcome.Cut : Outcome.Whole;
    }

    // RFC 1950, 2.2.
    private static bool IsZlib(ReadOnlySpan<byte> body) =>
        body is [var first, var second, ..] && (first & 0x8F) == 8 && ((first << 8) + second) % 31 == 0;

    private static Outcome UnpackBrotli(ReadOnlySpan<byte> body, ArrayBufferWriter<byte> plain, int bytesMax)
    {
        var decoder = default(BrotliDecoder);
        try
        {
            while (true)
            {
                var room = plain.GetSpan(ReadBytes);
                var status = decoder.Decompress(body, room, out var used, out var written);
                plain.Advance(written);
                body = body[used..];
                if (plain.WrittenCount > bytesMax) return Outcome.TooLong;
                if (status == OperationStatus.DestinationTooSmall) continue;
                if (status == OperationStatus.NeedMoreData) return Outcome.Cut;
                // Brotli has no checksum, and many a first byte of plain text is a whole, empty stream.
                return status == OperationStatus.Done && body.IsEmpty ? Outcome.Whole : Outcome.Damaged;
            }
        }
        finally
        {
            decoder.Dispose();
        }
    }
}
