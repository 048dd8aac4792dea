using System.Text;
using Hyperscale.Det.Jobs.JobFile.Json;
using Microsoft.Net.Http.Headers;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Decodes a job file by the charset of its Content-Type. A byte-order mark counts before
/// it.</summary>
internal static class BodyCharset
{
    /// <summary>The encoding; null when nobody knows the name.</summary>
    public static Encoding? Of(MediaTypeHeaderValue type)
    {
        var name = HeaderUtilities.RemoveQuotes(type.Charset).ToString();
        if (name.Length == 0) return Encoding.UTF8;
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        // The second is for encodings that the runtime no longer takes, such as UTF-7.
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    /// <summary>The body as the job file's reader takes it.</summary>
    public static ReadOnlyMemory<byte> Decode(HttpRequest request, ReadOnlyMemory<byte> body)
    {
        var named = Of(MediaTypeHeaderValue.Parse(request.ContentType));
        // The reader tells what is wrong with a body that cannot be decoded.
        return SavedText.ToUtf8(body, out _, named) ?? body;
    }
}
