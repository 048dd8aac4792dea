namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>Finds the path of a URL that may still have values to come.</summary>
/// <remarks>After its beginning, values are escaped. Before it, a value brings the host, the port or the
/// path, and stays as it is.</remarks>
public static class UrlPath
{
    /// <summary>Where path or query begins; negative if neither is there.</summary>
    public static int StartIn(string url)
    {
        var host = url.IndexOf("://", StringComparison.Ordinal) + 3;
        var length = host < 3 ? -1 : url.AsSpan(host).IndexOfAny('/', '?');
        return length < 0 ? -1 : host + length;
    }
}
