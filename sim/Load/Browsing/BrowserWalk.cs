using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Web;
using Hyperscale.Det.Sim.Load.Interpreter;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Browsing;

/// <summary>Follows one user through a job of <see cref="BrowsingJobs"/>, by the manual's page on browsers.
/// </summary>
/// <remarks>Like the rest of the interpreter, it shares no code with the product.</remarks>
internal sealed partial class BrowserWalk(
    JsonNode workflow, BrowsedSite site, BrowserLog log, BrowsedCounts groups)
{
    private readonly CacheModel _cache = new();
    private readonly Dictionary<string, string> _values = [];
    private (Uri Url, PageMeaning Meaning)? _page;
    private bool _hasFailed;
    private bool _isInSetup;

    /// <exception cref="DisagreementException">The job file does not explain the user's requests.</exception>
    /// <exception cref="CutOffException">The load has ended within an iteration.</exception>
    public void Walk()
    {
        if (workflow["setup"] is { } setup) Run(setup, isSetup: true);
        while (log.Next is not null) Run(workflow["steps"]!, isSetup: false);
    }

    private static bool IsOf(JsonObject step, LoggedRequest logged) =>
        !BrowserLog.IsAsset(logged) && UserLog.StepOf(logged) == WorkflowScript.NameOf(step);

    private static string Sent(SiteRequest request)
    {
        var body = Encoding.UTF8.GetString(request.Body);
        if (request.Header("Content-Type")?.StartsWith("multipart/", StringComparison.Ordinal) == true)
            return string.Join(
                '&', Part().Matches(body).Select(part => $"{part.Groups[1]}={part.Groups[2]}"));
        var text = request.Method == "GET" ? request.Target.Split('?')[1] : body;
        return string.Join('&', text.Split('&').Select(HttpUtility.UrlDecode));
    }

    private static void Demand(LoggedRequest logged, string what, string? wanted, string? got)
    {
        if (wanted != got)
            throw BrowserLog.Disagree(
                $"{what} of {logged.Request.Target} must be '{wanted}', but is '{got}'");
    }

    private void Run(JsonNode steps, bool isSetup)
    {
        var isNewVisitor = isSetup || workflow["setup"] is null;
        if (isNewVisitor) _cache.Clear();
        log.BeginRun(isNewVisitor);
        (_page, _hasFailed, _isInSetup, _values["v"]) = (null, false, isSetup, "none");
        Walk(steps);
    }

    private Took Walk(JsonNode steps)
    {
        var time = default(Took);
        foreach (var step in WorkflowScript.Listed(steps)
            .Where(step => !_hasFailed || step["always"] is not null))
            time += step["steps"] is not null ? Group(step)
                : step["parallel"] is not null ? AtOnce(step)
                : Alone(step);
        return time;
    }

    private Took Group(JsonObject group)
    {
        var time = default(Took);
        for (var round = 0; round < ((int?)group["repeat"] ?? 1) && !_hasFailed; round++)
            time += group["parallel"] is null ? Walk(group["steps"]!) : AtOnce(group);
        if ((string?)group["name"] is { } name) groups.Add(name, _hasFailed, time);
        return time;
    }

    private Took AtOnce(JsonObject group)
    {
        var steps = WorkflowScript.Flat([group]).ToList();
        IEnumerable<string> items = group["forEach"] is null
            ? Enumerable.Repeat("", (int?)group["repeat"] ?? 1)
            : JsonNode.Parse(_values["ids"])!.AsArray().Select(item => $"{item}");
        var due =
            items.SelectMany(item => steps.Select(step => (Step: step, Url: UrlOf(step, item)))).ToList();
        if (due is []) return default;

        bool Among(LoggedRequest logged) => steps.Exists(step => IsOf(step, logged));
        var first = due.ConvertAll(one => Take(one.Step, one.Url, Among));
        var last = due.Zip(first, (one, logged) => Follow(one.Step, logged, Among)).ToList();
        var time = log.EndBatch(first);

        // Their values count in the order of the job file, whichever response came first.
        foreach (var (one, logged) in due.Zip(last)) Judge(one.Step, logged);
        log.Think(WorkflowScript.ThinkOf(steps[^1]).Least);
        return time;
    }

    private Took Alone(JsonObject step)
    {
        var (hadFailed, name) = (_hasFailed, WorkflowScript.NameOf(step));
        _hasFailed = false;
        bool Among(LoggedRequest logged) => IsOf(step, logged);
        var first = step["click"] is null ? Take(step, UrlOf(step, ""), Among) : Click(step, Among);
        var last = Follow(step, first, Among);
        var time = log.EndBatch([first]);
        Judge(step, last);

        var (url, lacksAssets) = (BrowserLog.UrlOf(last), false);
        var assets = step["assets"] ?? workflow["http"]!["assets"];
        var hasAssets = $"{assets}" != "false";
        if (site.MeaningOf(last.Response!) is { } page)
        {
            _page = (url, page);
            var listed = (step["moreAssets"]?.AsArray() ?? []).Select(asset => new Uri(url, $"{asset}"));
            var otherHost = $"{(assets as JsonArray)?[0]}";
            var skipped = (step["skipAssets"] ?? workflow["http"]!["skipAssets"])?.AsArray() ?? [];
            if (hasAssets)
                time += LoadAssets(url, [.. page.Assets, .. listed], otherHost, skipped, out lacksAssets);
        }

        if (hasAssets && !_isInSetup) groups.Add($"{name} with assets", _hasFailed || lacksAssets, time);
        _hasFailed |= hadFailed;
        log.Think(WorkflowScript.ThinkOf(step).Least);
        return time;
    }

    private LoggedRequest Click(JsonObject step, Func<LoggedRequest, bool> among)
    {
        var ((from, page), isForm) = (_page!.Value, step["form"] is not null);
        var logged = log.TryTake(among, _ => true) ?? throw log.Miss($"the click of '{step["name"]}'");
        var (request, isPosted) = (logged.Request, isForm && page.Encoding != "get");
        Demand(logged, "the method", isPosted ? "POST" : "GET", request.Method);
        Demand(logged, "the Referer", from.AbsoluteUri, request.Header("Referer"));
        Demand(logged, "the Origin", isPosted ? $"http://{from.Host}" : null, request.Header("Origin"));
        Demand(logged, "Sec-Fetch-Mode", "navigate", request.Header("Sec-Fetch-Mode"));
        Demand(logged, "Accept-Encoding", "gzip, deflate, br", request.Header("Accept-Encoding"));
        var type = request.Header("Content-Type")?.Split(';')[0];
        Demand(logged, "the type", isPosted ? page.Encoding : null, type);

        // The fields of a GET replace the query of the action.
        var part = isForm && !isPosted ? UriPartial.Path : UriPartial.Query;
        Demand(logged, "the URL", (isForm ? page.Action : page.Link).GetLeftPart(part),
            BrowserLog.UrlOf(logged).GetLeftPart(part));
        var fields =
            page.Fields.Select(one => $"{one.Name}={(one.Name == "text" ? $"a {_values["v"]}" : one.Value)}");
        if (isForm) Demand(logged, "the form", string.Join('&', fields), Sent(request));
        return logged;
    }

    private Took LoadAssets(
        Uri from, List<Uri> assets, string otherHost, JsonArray skipped, out bool hasFailed)
    {
        var (seen, first) = (new HashSet<Uri>(), new List<LoggedRequest>());
        var wanted = new PriorityQueue<(Uri Url, Window When, bool IsFirst), (Kernel.Instant, int)>(
            assets.Select((url, i) => ((url, log.Ready, true), (default(Kernel.Instant), i))));
        hasFailed = false;
        while (wanted.TryDequeue(out var next, out var place))
        {
            var (url, when, isFirst) = next;
            var isAllowed = url.Host == from.Host || url.Host == otherHost;
            if (!isAllowed || IsSkipped(url, skipped) || !seen.Add(url)) continue;

            var isFresh = _cache.IsFresh(url, when);
            var logged =
                isFresh == true ? null : log.TryTake(BrowserLog.IsAsset, one => BrowserLog.UrlOf(one) == url);
            if (logged is null)
            {
                if (isFresh == false || (isFresh is null && log.MayBeCutOff()))
                    throw log.Miss($"the asset {url}");
                if (_cache.LocationOf(url) is { } known) wanted.Enqueue((known, when, isFirst), place);
                continue;
            }

            Demand(logged, "If-None-Match", _cache.TagOf(url), logged.Request.Header("If-None-Match"));
            var referer = url.Host == from.Host ? from.AbsoluteUri : $"http://{from.Host}/";
            Demand(logged, "the Referer", referer, logged.Request.Header("Referer"));
            var relation = url.Host == from.Host ? "same-origin" : "same-site";
            Demand(logged, "Sec-Fetch-Site", relation, logged.Request.Header("Sec-Fetch-Site"));
            _cache.Take(url, logged.Response!, log.Got(logged));
            hasFailed |= logged.Response!.Status >= 400;
            if (isFirst) first.Add(logged);
            if (logged.Response.Status is 301 or 302)
                wanted.Enqueue(
                    (_cache.LocationOf(url)!, log.Got(logged), false), (logged.Answered!.Value, 0));
        }

        if (log.Next is { } further && BrowserLog.IsAsset(further))
            throw BrowserLog.Disagree($"the asset {BrowserLog.UrlOf(further)} of {from} was not due");
        return log.EndBatch(first);
    }

    private static bool IsSkipped(Uri url, JsonArray skipped) => skipped.Any(part =>
        Regex.IsMatch(url.AbsoluteUri, string.Join(".*", $"{part}".Split('*').Select(Regex.Escape))));

    private Uri UrlOf(JsonObject step, string item) => new(_values.Append(new("item", item)).Aggregate(
        (string)step["url"]!, (url, value) =>
            url.Replace($"${{{value.Key}}}", value.Value, StringComparison.Ordinal)));

    private LoggedRequest Take(JsonObject step, Uri url, Func<LoggedRequest, bool> among) =>
        log.TryTake(among, logged => IsOf(step, logged) && BrowserLog.UrlOf(logged) == url
            && logged.Request.Method == "GET")
        ?? throw log.Miss($"step '{step["name"]}' with {url}");

    private LoggedRequest Follow(JsonObject step, LoggedRequest logged, Func<LoggedRequest, bool> among) =>
        Texts.Headers(logged.Response!, "Location").FirstOrDefault() is { } location
            ? Take(step, new Uri(BrowserLog.UrlOf(logged), location), among)
            : logged;

    private void Judge(JsonObject step, LoggedRequest logged)
    {
        var response = logged.Response!;
        _hasFailed |= response.Status >= 400;
        foreach (var (name, source) in response.Status >= 400 ? [] : step["extract"]?.AsObject() ?? [])
            _values[name] = source!["link"] is not null ? site.MeaningOf(response)!.Link.AbsoluteUri
                : source["url"] is not null ? logged.Request.Target.Split('=')[1]
                : JsonNode.Parse(response.Pieces[0].Bytes)![name]!.ToString();
    }

    [GeneratedRegex("name=\"(.*)\"\r\n\r\n(.*)\r\n")]
    private static partial Regex Part();
}
