using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Pages;
using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Load.Generator.Queries;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Makes assets of the static files of a recording. What a page names needs only <c>assets</c>.
/// What styles and scripts have loaded is listed in <c>moreAssets</c>.</summary>
/// <param name="hosts">Those that the job may ask besides the target.</param>
internal sealed class HarAssets(ConvertedJob job, IReadOnlyList<string> hosts)
{
    private readonly ResponseQueries _queries = new();
    private readonly HashSet<PageUrl> _named = [];
    private PageUrl? _open;

    /// <summary>Adds the files that a step loads after its response, or after those of its group.</summary>
    public static void AddListed(RecordedStep step, IEnumerable<RecordedUrl> files, ConvertedJob job)
    {
        var own = step.Exchange.Last.Url!.Origin;
        foreach (var file in files.Distinct())
        {
            var start = file.Origin == own ? "" : job.StartOf(file);
            var target = RequestRules.EncodedTarget(RawText.Encoded(file.Target, _ => true));
            // Two slashes would begin a host.
            if (start == "" && target.StartsWith("//", StringComparison.Ordinal)) target = $"/.{target}";
            AllowHost(step.Json, start is "" or ['$', ..] ? start : file.Authority);
            (step.Json["moreAssets"] ??= new JsonArray()).AsArray().Add((JsonNode)(start + target));
        }
    }

    public void TakePage(RecordedStep step)
    {
        var entry = step.Exchange.Last;
        if (!entry.IsPage) return;
        // Its assets are found when the job runs.
        if (entry.LacksBody) AllowHost(step.Json, "");

        var (html, references) = (Encoding.UTF8.GetBytes(entry.Body), new List<NamedAsset>());
        var page = _open = HtmlPieces.FindPage(_open, entry.PageUrl, entry.IsOfScript, html);
        var from = page.WithBase(_queries.FindAssets(html, references));
        var named = references.Select(asset => from.Resolve(asset.Reference)).OfType<PageUrl>()
            .Where(url => url.Host == page.Host || IsKept(url));
        foreach (var url in named)
        {
            _named.Add(url);
            AllowHost(step.Json, url.Host == page.Host ? "" : url.Host);
        }
    }

    /// <summary>Whether the <c>assets</c> of an earlier step send this request.</summary>
    public bool IsNamed(HarExchange exchange) => exchange.First is { Method: "GET", IsWebSocket: false }
        && exchange.Last is not { IsPage: true, Status: < 400 } && _named.Contains(exchange.First.PageUrl);

    /// <param name="host">Empty for that of the page.</param>
    private static void AllowHost(JsonObject step, string host)
    {
        step["assets"] ??= true;
        if (host == "") return;

        if (step["assets"] is not JsonArray others) step["assets"] = others = [];
        if (others.All(other => (string?)other != host)) others.Add((JsonNode)host);
    }

    private bool IsKept(PageUrl url) =>
        RecordedUrl.Parse(url.Server) is { } server && (server.Has(job.TargetHost) || hosts.Any(server.Has));
}
