using System.Collections.Immutable;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Who sends a request.</summary>
public enum RequestRole : byte
{
    /// <summary>A client that is no browser. It sends only the headers of the job.</summary>
    Plain,

    /// <summary>A browser that opens a page.</summary>
    Navigation,

    /// <summary>A script of the open page.</summary>
    Script,
}

/// <summary>The headers that a browser adds to its requests. A step's own headers replace them.</summary>
public static class BrowserHeaders
{
    public const string Site = "Sec-Fetch-Site";

    // Servers turn old and unknown browsers away.
    private const string Agent = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) "
        + "Chrome/150.0.0.0 Safari/537.36 Hyperscale";

    private const string ForPages =
        "text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,*/*;q=0.8";

    private const string ForImages = "image/avif,image/webp,image/apng,image/svg+xml,image/*,*/*;q=0.8";

    private static readonly ImmutableArray<string> OfScripts =
        ["x-requested-with", "hx-request", "turbo-frame"];

    /// <summary>For the step's own request. A click gets its <see cref="Site"/> from its page.</summary>
    public static IEnumerable<(string Name, string Value)> List(StepSpec step, RequestRole role)
    {
        if (role == RequestRole.Plain) yield break;
        yield return ("User-Agent", Agent);
        if (step.WebSocket is not null) yield break;

        var isPage = role == RequestRole.Navigation;
        yield return ("Accept", isPage ? ForPages : "*/*");
        // A server that compresses a stream holds its events back.
        if (step.Stream is null) yield return ("Accept-Encoding", "gzip, deflate, br");
        // A recording has all of these that its browser sent.
        if (step.Request.Headers.Any(IsMode)) yield break;

        yield return ("Sec-Fetch-Mode", isPage ? "navigate" : "cors");
        yield return ("Sec-Fetch-Dest", isPage ? "document" : "empty");
        if (isPage) yield return ("Sec-Fetch-User", "?1");
        if (step.Request.Click is null)
            yield return (Site, isPage && step.Request.Method == "GET" ? "none" : "same-origin");
    }

    /// <summary>The lines that an asset has in place of those of its page.</summary>
    public static string GetLines(AssetKind kind) => kind switch
    {
        AssetKind.Image => $"Accept: {ForImages}\r\nSec-Fetch-Mode: no-cors\r\nSec-Fetch-Dest: image\r\n",
        AssetKind.Font => "Accept: */*\r\nSec-Fetch-Mode: cors\r\nSec-Fetch-Dest: font\r\n",
        AssetKind.Script => "Accept: */*\r\nSec-Fetch-Mode: no-cors\r\nSec-Fetch-Dest: script\r\n",
        AssetKind.Style =>
            "Accept: text/css,*/*;q=0.1\r\nSec-Fetch-Mode: no-cors\r\nSec-Fetch-Dest: style\r\n",
        AssetKind.Other => "Accept: */*\r\nSec-Fetch-Mode: cors\r\nSec-Fetch-Dest: empty\r\n",
    };

    /// <summary>The <see cref="Site"/> of a request to another server than that of its page.</summary>
    /// <remarks>Without the list of public suffixes, a site is the last two labels of a name.</remarks>
    public static string DescribeOtherServer(PageUrl page, PageUrl url)
    {
        return page.IsTls == url.IsTls && SiteOf(page) == SiteOf(url) ? "same-site" : "cross-site";

        static string SiteOf(PageUrl server) => server.Name is [.., ']' or (>= '0' and <= '9')]
            ? server.Name
            : string.Join('.', server.Name.Split('.').TakeLast(2));
    }

    /// <param name="keepsPage">Whether a later step may click in its response.</param>
    internal static RequestRole FindRole(StepSpec step, bool keepsPage, bool isBrowser)
    {
        if (!isBrowser) return RequestRole.Plain;
        var request = step.Request;
        if (request.Click is not null) return RequestRole.Navigation;

        var mayBePage = (keepsPage || request.AssetHosts is not null) && request.Method is "GET" or "POST"
            && request.Body is not RequestBody.Text { IsObject: true };
        var readsJson = ResponseSyntax.SourcesOf(step)
            .Any(source => source is ResponseSource.Json or ResponseSource.JsonQuery);
        var isOfScript = readsJson || step.Stream is not null || request.Headers.Any(IsOfScript);
        return mayBePage && !isOfScript ? RequestRole.Navigation : RequestRole.Script;
    }

    private static bool IsMode(TemplateField header) =>
        header.Name.Equals("Sec-Fetch-Mode", StringComparison.OrdinalIgnoreCase);

    private static bool IsOfScript(TemplateField header) => header.Name.ToLowerInvariant() switch
    {
        "sec-fetch-mode" => header.Value.Written != "navigate",
        "accept" => !header.Value.Written.Contains("html", StringComparison.OrdinalIgnoreCase),
        "content-type" => header.Value.Written.Contains("json", StringComparison.OrdinalIgnoreCase),
        var name => OfScripts.Contains(name),
    };
}
