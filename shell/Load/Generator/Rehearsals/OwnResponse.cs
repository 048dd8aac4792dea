using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Rehearsals;

/// <summary>What the warm-up's listener answers. The path of a request chooses it.</summary>
/// <param name="Headers">Name, value, name, value ...</param>
/// <param name="IsChunked">Whether it does not tell its length.</param>
internal sealed record OwnResponse(int Status, string[] Headers, byte[] Body, bool IsChunked = false)
{
    public const string Plain = "/warm-up/plain";
    public const string Error = "/warm-up/error";
    public const string Moved = "/warm-up/moved";
    public const string Events = "/warm-up/events";
    public const string Lines = "/warm-up/lines";
    public const string Latin = "/warm-up/latin";
    public const string Page = "/warm-up/page";
    public const string Gzip = "/warm-up/gzip";
    public const string Brotli = "/warm-up/br";

    /// <summary>Both JSON and HTML, so that every kind of rule finds a 1 in it.</summary>
    public const string Document = """{"z":[{"y":"\n"},null],"a":[{"b":1,"c":"1"}],"d":"<p a=1>1</p>"}""";

    private const string MovedAgain = "/warm-up/moved-again";
    private const string Event = $"event: a\ndata: {Document}\n\n";

    /// <param name="target">Of the request line; a proxy gets a whole URL.</param>
    public static OwnResponse For(string target)
    {
        var path = target.Split('?')[0];
        return path[Math.Max(0, path.IndexOf("/warm-up/", StringComparison.Ordinal))..] switch
        {
            Error => Of(500, "text/plain", Document),
            Moved => new(302, ["location", $"https://other.{OwnListener.Name}{MovedAgain}"], []),
            MovedAgain => new(302, ["location", Plain], []),
            Events => Of(200, "text/event-stream", Event + Event) with { IsChunked = true },
            Lines => Of(200, "application/x-ndjson", $"{Document}\n{Document}\n") with { IsChunked = true },
            Latin => Of(200, "text/html; charset=iso-8859-1", Document.Replace('y', '\u00E9')),
            Page => Of(200, "text/html", """<img src="plain"><img src="error"><form method="post"></form>"""),
            Gzip => Packed("gzip"),
            Brotli => Packed("br"),
            _ => Of(200, "application/json", Document),
        };
    }

    private static OwnResponse Of(int status, string type, string body) => new(
        status,
        [
            "content-type", type, "connection", "keep-alive", "a", "1", "set-cookie", "a=1; Path=/; HttpOnly",
            "set-cookie", "b=1; Max-Age=60; Expires=Fri, 01 Jan 2100 00:00:00 GMT; SameSite=Lax",
        ],
        Encoding.Latin1.GetBytes(body));

    // To compile a method loads what it names, also in a branch that is never taken.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static OwnResponse Packed(string coding)
    {
        var plain = For(Plain);
        using var packed = new MemoryStream();
        using (Stream packer = coding == "br"
            ? new BrotliStream(packed, CompressionLevel.Fastest)
            : new GZipStream(packed, CompressionLevel.Fastest))
        {
            packer.Write(plain.Body);
        }

        return new(200, [.. plain.Headers, "content-encoding", coding], packed.ToArray(), IsChunked: true);
    }
}
