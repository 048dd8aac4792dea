using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Shell.Load.Generator.Queries;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Folds the static files of a recording into their pages. What a page names needs only
/// <c>assets</c>. What styles and scripts have loaded becomes one parallel step after it.</summary>
/// <param name="hosts">Those that the job may ask besides the target.</param>
internal sealed class HarAssets(ConvertedJob job, IReadOnlyList<string> hosts)
{
    private readonly ResponseQueries _queries = new();
    private readonly HashSet<PageUrl> _named = [];

    // The steps for other static files since the last page.
    private readonly List<JsonObject> _lists = [];

    /// <summary>A step has got this response.</summary>
    public void TakePage(HarEntry entry, JsonObject step)
    {
        if (!entry.IsPage) return;
        _lists.Clear();

        var (page, references) = (UrlOf(entry), new List<NamedAsset>());
        var from = page.WithBase(_queries.FindAssets(Encoding.UTF8.GetBytes(entry.Body), references));
        var named = references.Select(asset => from.Resolve(asset.Reference)).OfType<PageUrl>()
            .Where(url => url.Host == page.Host || IsKept(url)).ToList();
        if (named is []) return;

        _named.UnionWith(named);
        JsonNode?[] others =
        [
            .. named.Where(url => url.Host != page.Host).Select(url => url.Host).Distinct()
                .Select(host => JsonValue.Create(host)),
        ];
        step["assets"] = others is [] ? true : new JsonArray(others);
    }

    /// <summary>Whether the <c>assets</c> of an earlier step send this request.</summary>
    public bool TryFold(HarEntry entry)
    {
        var url = UrlOf(entry);
        if (entry is not { Method: "GET", IsWebSocket: false } || (entry.IsPage && entry.Status < 400)
            || !_named.Contains(url)) return false;
        if (url.Resolve(entry.Location ?? "") is { } next && next.Host == url.Host) _named.Add(next);
        return true;
    }

    /// <summary>Whether the step for another static file has joined an earlier one.</summary>
    public bool TryJoin(JsonObject step)
    {
        // A new visitor has nothing to ask about.
        RemoveHeaders(step, name => name.StartsWith("if-", StringComparison.OrdinalIgnoreCase));
        step["expect"] = new JsonArray(200);
        if (_lists.Find(list => UrlList.TryAdd(list, WithHeadersOf(list, step))) is { } joined)
        {
            if (!joined.ContainsKey("parallel")) joined.Insert(1, "parallel", true);
            return true;
        }

        _lists.Add(step);
        return false;
    }

    // Some headers differ from file to file. A list sends those of its first file.
    private static JsonObject WithHeadersOf(JsonObject list, JsonObject step)
    {
        var alike = step.DeepClone().AsObject();
        RemoveHeaders(alike, IsOfOneFile);
        foreach (var (name, value) in list["headers"] as JsonObject ?? [])
            if (IsOfOneFile(name)) (alike["headers"] ??= new JsonObject())[name] = value?.DeepClone();
        return alike;
    }

    private static void RemoveHeaders(JsonObject step, Func<string, bool> goes)
    {
        if (step["headers"] is not JsonObject headers) return;
        foreach (var name in headers.Select(header => header.Key).Where(goes).ToList()) headers.Remove(name);
        if (headers.Count == 0) step.Remove("headers");
    }

    private static bool IsOfOneFile(string header) => header.ToLowerInvariant() is var name
        && (name is "accept" or "referer" or "origin" or "priority"
            || name.StartsWith("sec-fetch-", StringComparison.Ordinal));

    private static PageUrl UrlOf(HarEntry entry) =>
        new(entry.Url!.Server.Scheme == "https", entry.Url.Authority, entry.Url.Target);

    private bool IsKept(PageUrl url) =>
        RecordedUrl.Parse(url.Server) is { } server && (server.Has(job.TargetHost) || hosts.Any(server.Has));
}
