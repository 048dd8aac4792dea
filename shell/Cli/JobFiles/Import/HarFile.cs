using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Which requests of a recording to convert.</summary>
/// <param name="Hosts">Hosts besides the target.</param>
internal sealed record RecordingChoice(IReadOnlyList<string> Hosts, bool IsStaticLeftOut);

/// <summary>Converts a HAR file, in which a browser has recorded requests.</summary>
internal sealed class HarFile
{
    private const string ToOtherHosts = "to other hosts";
    private const int ShownMax = 5;

    private readonly ConvertedJob _job;
    private readonly RecordingChoice _choice;
    private readonly HarCookies _cookies;
    private readonly HarPauses _pauses;
    private readonly HarAssets _assets;
    private readonly HarValues _values;

    // What is left out, by reason.
    private readonly OrderedDictionary<string, List<string>> _leftOut = [];
    private JsonObject? _last;

    private HarFile(RecordingChoice choice, ConvertedJob job)
    {
        (_choice, _job, _cookies, _pauses) = (choice, job, new HarCookies(job), new HarPauses(job));
        (_assets, _values) = (new HarAssets(job, choice.Hosts), new HarValues(job));
    }

    /// <summary>False if the document is no HAR file.</summary>
    public static bool TryConvert(JsonElement document, RecordingChoice choice, ConvertedJob job)
    {
        var log = new HarValue(document)["log"];
        if (log["entries"].Kind != JsonValueKind.Array) return false;
        var entries = new List<HarEntry>();
        foreach (var entry in log["entries"].Items)
            entries.Add(new HarEntry(entry, entries.Count == 0 ? default : entries[^1].Start));
        entries = [.. entries.OrderBy(entry => entry.Start)];
        // A site often sends its visitors to another host first.
        job.TargetHost ??= entries
            .Where(entry => entry is { Url: not null, Status: > 0, Method: not "CONNECT" })
            .OrderBy(entry => entry.IsRedirect).FirstOrDefault()?.Url!.Origin;
        var file = new HarFile(choice, job);
        entries.ForEach(file.Add);
        var pages = entries.Where(entry => entry is { IsPage: true, Status: 200 }).ToList();
        file.Tell(
            isOfChrome: log["creator"]["name"].Text == "WebInspector",
            lacksBodies: pages is not [] && pages.TrueForAll(page => page.Body == ""));
        return true;
    }

    private void Add(HarEntry entry)
    {
        if (ReasonToLeaveOut(entry) is { } reason)
        {
            _pauses.Add(entry, isStep: false, _last);
            _leftOut.TryAdd(reason, []);
            _leftOut[reason].Add(
                entry.Url is not { } url ? $"{entry.Request["url"].Text?.Split(':')[0]}:"
                : reason == ToOtherHosts ? url.Origin : url.Path);
            return;
        }

        if (StepUnlessFolded(entry) is not { } step)
        {
            _pauses.Add(entry, isStep: false, _last);
            return;
        }

        _pauses.Add(entry, isStep: true, _last);
        _job.RunTime += entry.Time;
        _job.Add(_last = step);
        if (!entry.IsStatic) _values.Take(entry, step);
        if (!entry.IsWebSocket && !_choice.IsStaticLeftOut) _assets.TakePage(entry, step);
        if (!entry.IsWebSocket) return;
        foreach (var message in HarWebSocket.Sending(entry, _job)) _job.Add(_last = message);
    }

    private JsonObject? StepUnlessFolded(HarEntry entry)
    {
        if (_assets.TryFold(entry))
        {
            // It can set cookies all the same.
            _cookies.Take(new RecordedRequest(entry.Method, entry.Url!), entry);
            return null;
        }

        var step = StepOf(entry);
        return entry is { IsStatic: true, IsWebSocket: false, Status: 200 or 304 } && _assets.TryJoin(step)
            ? null
            : step;
    }

    private string? ReasonToLeaveOut(HarEntry entry) => entry switch
    {
        { Url: null } => "without the URL of a server",
        { Method: "CONNECT" } => "for a tunnel through a proxy",
        { Url: var url } when _job.TargetHost is { } target && !url.Has(target) && !_choice.Hosts.Any(url.Has)
            => ToOtherHosts,
        { Status: 0 } => "that got no response",
        { IsCached: true } => "that the browser served from its cache",
        { IsEventStream: true } => "for a stream of events, which does not end",
        { IsWebSocket: true, Status: not 101 } => "for a WebSocket that did not open",
        { IsStatic: true } when _choice.IsStaticLeftOut => "for static files",
        _ => null,
    };

    private JsonObject StepOf(HarEntry entry)
    {
        var request = new RecordedRequest(entry.Method, entry.Url!);
        // Names with a colon are the request line of HTTP/2.
        request.Headers.AddRange(entry.Request["headers"].Pairs.Where(pair => pair.Name is not [':', ..]));
        _cookies.Take(request, entry);
        TellOfQuery(request, entry);
        if (entry.IsWebSocket) return HarWebSocket.Opening(request, _job);
        if (entry.Request["httpVersion"].Text?.ToLowerInvariant().Replace("http/", "h", default)
            is ['h', '2' or '3', ..])
            _job.Note("the browser used HTTP/2 or 3, and the job uses 1.1; for HTTP/2, set version: \"2\" in "
                + "http");
        // The job would get 304, and later steps can need what the browser got.
        if (entry is { Status: 200, Method: "GET" })
            request.Headers.RemoveAll(one =>
                one.Name.ToLowerInvariant() is "if-none-match" or "if-modified-since");
        if (entry is { Status: 304, IsStatic: false })
            _job.Note("some steps ask only whether the browser's copy is still good; to load it as a new "
                + "visitor does, remove If-None-Match and If-Modified-Since");
        HarBody.AddTo(request, entry.Request, _job);
        var step = RequestParts.StepOf(request, _job);

        // Many applications refuse a form by showing it again, with status 200 in place of a redirect.
        step["expect"] = entry.Status == 304 ? new JsonArray(200, 304) : new JsonArray(entry.Status);
        if (entry.IsSlow) step["timeout"] = $"{(int)(2 * entry.Time.TotalSeconds) + 1}s";
        return step;
    }

    // The URL is what the browser sent. The list should only repeat its query.
    private void TellOfQuery(RecordedRequest request, HarEntry entry)
    {
        // Recorders differ in whether they decode the list.
        static string Plain(string text) =>
            WebUtility.UrlDecode(WebUtility.UrlDecode(text)).Replace('+', ' ').TrimEnd('=');

        var sent = (request.Url.Query ?? "").Split('&').Select(Plain).ToHashSet();
        var missing = entry.Request["queryString"].Pairs.Select(pair => $"{pair.Name}={pair.Value}")
            .Where(field => !sent.Contains(Plain(field))).ToList();
        if (missing.Count > 0)
            _job.Note($"{request}: left out {RawText.Shown(string.Join('&', missing))}, which the recording "
                + "has in queryString but not in url; if the server needs it, add it to the URL of the step");
    }

    private void Tell(bool isOfChrome, bool lacksBodies)
    {
        foreach (var (reason, all) in _leftOut)
        {
            var names = all.Distinct().Take(ShownMax + 1).Select(RawText.Shown).ToList();
            if (names.Count > ShownMax) names[^1] = "...";
            var hint = reason == ToOtherHosts ? "; add --host HOST to keep those of one" : "";
            _job.Note($"left out {Figures.Counted(all.Count, "request")} {reason} "
                + $"({string.Join(", ", names)}){hint}");
        }

        _cookies.Tell();
        if (lacksBodies)
            _job.Note(
                "the recording has no bodies of responses, so tokens and ids stay as they were recorded; "
                + "save it with content");
        if (isOfChrome && _cookies.IsEmpty && _job.StepCount > 0)
            _job.Note("the recording has no cookies; Chrome leaves them and the header Authorization out, "
                + "unless you export with sensitive data");
    }
}
