using System.Text.RegularExpressions;
using Hyperscale.Det.Shell.Load.Generator;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>A URL whose path and query stay as they are written; <see cref="Uri"/> would tidy them.</summary>
/// <param name="Server">Scheme, host and port.</param>
/// <param name="Query">Without its question mark; null if there is none.</param>
/// <param name="User">User name and password, still percent-encoded; null if there are none.</param>
internal sealed partial record RecordedUrl(Uri Server, string Path, string? Query, string? User)
{
    public bool IsHttp => Server.Scheme is "http" or "https";

    public string Target => Query is null ? Path : $"{Path}?{Query}";

    public string Authority => RequestRules.HostHeader(Server);

    public string Origin => $"{Server.Scheme}://{Authority}";

    /// <summary>Null if it is no URL of HTTP or of a WebSocket.</summary>
    public static RecordedUrl? Parse(string text)
    {
        if (Parts().Match(text) is not { Success: true, Groups: var parts }) return null;
        if (!Uri.TryCreate($"{parts["scheme"]}://{parts["host"]}", UriKind.Absolute, out var server))
            return null;
        try
        {
            if (Uri.CheckHostName(server.IdnHost) == UriHostNameType.Unknown) return null;
        }
        catch (UriFormatException)
        {
            return null;
        }

        return new RecordedUrl(
            server,
            parts["path"].Length == 0 ? "/" : parts["path"].Value,
            parts["query"].Success ? parts["query"].Value : null,
            parts["user"].Success ? parts["user"].Value : null);
    }

    /// <summary>Whether it has this host. Port and scheme count only if <paramref name="host"/> names
    /// them.</summary>
    public bool Has(string? host) =>
        new[] { Origin, Authority, Server.Host, Server.IdnHost, $"{Server.Host}:{Server.Port}" }
            .Contains(host?.TrimEnd('/'), StringComparer.OrdinalIgnoreCase);

    [GeneratedRegex(
        @"^(?<scheme>https?|wss?)://((?<user>[^/?#]*)@)?(?<host>[^/?#\\\s]+)(?<path>/[^?#]*)?"
            + @"(\?(?<query>[^#]*))?(#|\z)",
        RegexOptions.IgnoreCase)]
    private static partial Regex Parts();
}
