using System.Text;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios.Http;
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
        return name.Length == 0 ? Encoding.UTF8 : Charsets.Find(name);
    }

    /// <inheritdoc cref="SavedText.ToUtf8"/>
    public static ReadOnlyMemory<byte>? Decode(
        HttpRequest request, ReadOnlyMemory<byte> body, out string fault)
    {
        var named = Of(MediaTypeHeaderValue.Parse(request.ContentType));
        return SavedText.ToUtf8(body, out fault, named);
    }
}
