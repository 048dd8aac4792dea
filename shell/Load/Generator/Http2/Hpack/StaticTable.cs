using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

/// <summary>The headers that have a number in every connection (RFC 7541, appendix A).</summary>
internal static class StaticTable
{
    public const int Count = 61;

    private static readonly string[] Entries =
    [
        ":authority", ":method=GET", ":method=POST", ":path=/", ":path=/index.html", ":scheme=http",
        ":scheme=https", ":status=200", ":status=204", ":status=206", ":status=304", ":status=400",
        ":status=404", ":status=500", "accept-charset", "accept-encoding=gzip, deflate", "accept-language",
        "accept-ranges", "accept", "access-control-allow-origin", "age", "allow", "authorization",
        "cache-control", "content-disposition", "content-encoding", "content-language", "content-length",
        "content-location", "content-range", "content-type", "cookie", "date", "etag", "expect", "expires",
        "from", "host", "if-match", "if-modified-since", "if-none-match", "if-range", "if-unmodified-since",
        "last-modified", "link", "location", "max-forwards", "proxy-authenticate", "proxy-authorization",
        "range", "referer", "refresh", "retry-after", "server", "set-cookie", "strict-transport-security",
        "transfer-encoding", "user-agent", "vary", "via", "www-authenticate",
    ];

    private static readonly byte[][] Names = Column(0);
    private static readonly byte[][] Values = Column(1);

    /// <param name="index">From 1.</param>
    public static ReadOnlySpan<byte> NameAt(int index) => Names[index - 1];

    public static ReadOnlySpan<byte> ValueAt(int index) => Values[index - 1];

    private static byte[][] Column(int column) =>
        Array.ConvertAll(Entries, entry => Encoding.ASCII.GetBytes($"{entry}=".Split('=')[column]));
}
