using System.IO.Compression;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http;

/// <summary>Packs bodies as servers do.</summary>
internal static class Packing
{
    /// <param name="codings">In the order in which they are applied; "raw" is deflate without its frame.
    /// </param>
    public static byte[] Pack(byte[] body, string codings)
    {
        foreach (var coding in codings.Split(", "))
        {
            using var packed = new MemoryStream();
            using (Stream packer = coding switch
            {
                "gzip" => new GZipStream(packed, CompressionLevel.Optimal),
                "deflate" => new ZLibStream(packed, CompressionLevel.Optimal),
                "raw" => new DeflateStream(packed, CompressionLevel.Optimal),
                _ => new BrotliStream(packed, CompressionLevel.Optimal),
            })
            {
                packer.Write(body);
            }

            body = packed.ToArray();
        }

        return body;
    }

    public static string HeaderOf(string codings) =>
        $"Content-Encoding: {codings.Replace("raw", "deflate", StringComparison.Ordinal)}";
}
