using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Which requests of a recording to convert.</summary>
/// <param name="Hosts">Hosts besides the target.</param>
internal sealed record RecordingChoice(IReadOnlyList<string> Hosts, bool IsStaticLeftOut);

/// <summary>Converts a HAR file, in which a browser has recorded requests.</summary>
internal sealed class HarFile
{
    private const string ToOtherHosts = "to other hosts";
    private const int ShownMax = 5;

    // Safari does not record how many there were.
    private const int UsualRedirectsMax = 5;

    private readonly ConvertedJob _job;
    private readonly RecordingChoice _choice;
    private readonly HarCookies _cookies;
    private readonly HarPauses _pauses;
    private readonly HarAssets _assets;
    private readonly List<RecordedStep> _steps = [];
    private readonly List<string> _withoutBody = [];

    // Of the last WebSocket. Each follows the last request that began before it.
    private readonly Queue<RecordedMessage> _unsent = [];

    // What is left out, by reason.
    private readonly OrderedDictionary<string, List<string>> _leftOut = [];

    private HarFile(RecordingChoice choice, ConvertedJob job)
    {
        (_choice, _job, _cookies, _pauses) = (choice, job, new HarCookies(job), new HarPauses(job));
        _assets = new HarAssets(job, choice.Hosts);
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
        HarExchange.List(entries, entry => file.FindLack(entry) is null).ForEach(file.Add);
        file.SendMessages(before: null);
        HarValues.Connect(file._steps, job);
        HarGroups.AddTo(job, file._steps);
        file.Tell(isOfChrome: log["creator"]["name"].Text == "WebInspector");
        return true;
    }

    private static string Shown(IEnumerable<string> all)
    {
        var names = all.Distinct().Take(ShownMax + 1).Select(RawText.Shown).ToList();
        if (names.Count > ShownMax) names[^1] = "...";
        return string.Join(", ", names);
    }

    /// <summary>Many applications refuse a form by showing it again, in place of a redirect.</summary>
    private static void CheckArrival(RecordedStep step, RecordedUrl from)
    {
        // From its slug or its first digit on, a URL may be another one next time.
        var to = step.Exchange.Last.Url!;
        var fixedPart = step.Slug is { } slug
            ? to.Path[..to.Path.LastIndexOf(slug, StringComparison.Ordinal)]
            : to.Target;
        var start = string.Concat(fixedPart.TakeWhile(letter => !char.IsAsciiDigit(letter) && letter != '%'));
        if (start.IndexOf('=', StringComparison.Ordinal) is >= 0 and var end) start = start[..(end + 1)];
        if (!ValueShapes.IsPlain(start) || from.Target.Contains(start, StringComparison.Ordinal)) return;

        var arrived = new JsonObject { ["url"] = true, ["contains"] = start };
        step.Json["check"] = new JsonObject { ["is redirected"] = arrived };
    }

    private void Add(HarExchange exchange)
    {
        var (entry, before) = (exchange.First, _steps.LastOrDefault());
        var reason = FindLack(entry) ?? ReasonToLeaveOut(exchange);
        var isNamed = reason is null && _assets.IsNamed(exchange);
        var isListed = reason is null && !isNamed && IsListable(exchange);
        var isStep = reason is null && !isNamed && !isListed;
        // A user has one WebSocket at a time.
        if (isStep) SendMessages(before: entry.IsWebSocket ? null : entry.Start);
        _pauses.Add(exchange, isStep, before?.Messages.LastOrDefault() ?? before?.Json);
        if (reason is not null)
        {
            _leftOut.TryAdd(reason, []);
            _leftOut[reason].Add(
                entry.Url is not { } url ? $"{entry.Request["url"].Text?.Split(':')[0]}:"
                : reason == ToOtherHosts ? url.Origin : url.Path);
            return;
        }

        if (isStep) AddStep(exchange);
        if (isListed) before!.Assets.Add(entry.Url!);
        // Assets and redirects can set cookies too.
        foreach (var other in exchange.Entries.Skip(isStep ? 1 : 0))
            _cookies.Take(new RecordedRequest(other.Method, other.Url!), other);
    }

    // An asset is loaded whole, and by a step before it.
    private bool IsListable(HarExchange exchange) => exchange.First.Method == "GET"
        && exchange.Last is { IsStatic: true, Status: 200 or 304 }
        && _steps.Exists(step => !step.Exchange.First.IsWebSocket);

    private void AddStep(HarExchange exchange)
    {
        var (entry, last) = (exchange.First, exchange.Last);
        var action = entry.IsLostPost
            ? LostPosts.FindAction(entry, _steps.FindLast(step => step.Exchange.Last.IsPage))
            : null;
        var json = StepOf(entry, action is null ? new(entry.Method, entry.Url!) : new("POST", action));
        var step = new RecordedStep(exchange, json);
        _steps.Add(step);
        if (entry.IsWebSocket)
        {
            HarWebSocket.Sending(entry, _job).ForEach(_unsent.Enqueue);
            step.HasMessages = _unsent.Count > 0;
            return;
        }

        json["expect"] = last.Status == 304 ? new JsonArray(200, 304) : new JsonArray(last.Status);
        var redirects = action is null ? exchange.Entries.Count - 1 : UsualRedirectsMax;
        if (redirects > 0) json["redirects"] = redirects;
        if (redirects > 0 && step.Writes) CheckArrival(step, action ?? entry.Url!);
        if (exchange.Entries.MaxBy(one => one.Time) is { IsSlow: true } slowest)
            json["timeout"] = $"{(int)(2 * slowest.Time.TotalSeconds) + 1}s";
        if (entry.IsLostPost) TellOfLostPost(step, action);
        if (last.LacksBody) _withoutBody.Add(last.Url!.Path);
        if (!_choice.IsStaticLeftOut) _assets.TakePage(step);
        foreach (var sent in exchange.Entries) _job.RunTime += sent.Time;
    }

    private void SendMessages(DateTimeOffset? before)
    {
        var seconds = (before - DateTimeOffset.UnixEpoch)?.TotalSeconds ?? double.PositiveInfinity;
        while (_unsent.TryPeek(out var next) && next.Seconds <= seconds)
            _steps[^1].Messages.Add(_unsent.Dequeue().Step);
    }

    private void TellOfLostPost(RecordedStep step, RecordedUrl? action)
    {
        var lost = $"{step}: has a body, so the browser has recorded a POST and its redirect as one request";
        if (action is not null)
        {
            _job.Note($"{lost}; the job posts it to {RawText.Shown(action.Path)}, as the page's form does");
            return;
        }

        _job.NoteLoss($"{lost}; give the step the method POST, the form's URL and redirects");
        RecordedStep.Ask(step.Json, "the recording has lost the POST that had this body");
    }

    private string? ReasonToLeaveOut(HarExchange exchange) => exchange.Last switch
    {
        _ when exchange.Entries.All(entry => entry.IsCached) => "that the browser served from its cache",
        { IsStatic: true } when _choice.IsStaticLeftOut => "for static files",
        { IsStatic: true, Status: >= 400 } when !_assets.IsNamed(exchange) => "for static files that failed",
        _ => null,
    };

    /// <summary>Why the job cannot send this request; null if it can.</summary>
    private string? FindLack(HarEntry entry) => entry switch
    {
        { Url: null } => "without the URL of a server",
        { Method: "CONNECT" } => "for a tunnel through a proxy",
        { Url: var url } when _job.TargetHost is { } target && !url.Has(target) && !_choice.Hosts.Any(url.Has)
            => ToOtherHosts,
        { Status: 0 } => "that got no response",
        { IsEventStream: true } => "for a stream of events, which does not end",
        { IsWebSocket: true, Status: not 101 } => "for a WebSocket that did not open",
        _ => null,
    };

    private JsonObject StepOf(HarEntry entry, RecordedRequest request)
    {
        // Names with a colon are the request line of HTTP/2.
        request.Headers.AddRange(entry.Request["headers"].Pairs.Where(pair => pair.Name is not [':', ..]));
        _cookies.Take(request, entry);
        if (request.Method == entry.Method) TellOfQuery(request, entry);
        else if (request.Header("Content-Type") is null)
            request.Headers.Add(("Content-Type", RequestBodies.Form));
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
        var hasBody = HarBody.TryAddTo(request, entry.Request, _job);
        var step = RequestParts.StepOf(request, _job);
        if (!hasBody) RecordedStep.Ask(step, "the recording has lost its body");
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

    private void Tell(bool isOfChrome)
    {
        foreach (var (reason, all) in _leftOut)
        {
            var hint = reason == ToOtherHosts ? "; add --host HOST to keep those of one" : "";
            _job.Note($"left out {Figures.Counted(all.Count, "request")} {reason} ({Shown(all)}){hint}");
        }

        _cookies.Tell();
        if (_withoutBody.Count > 0)
            _job.Note($"the recording lacks the bodies of {Figures.Counted(_withoutBody.Count, "response")} "
                + $"({Shown(_withoutBody)}), so their tokens and ids stay as they were recorded; save it "
                + "with content");
        if (isOfChrome && _cookies.IsEmpty && _job.StepCount > 0)
            _job.Note("the recording has no cookies; Chrome leaves them and the header Authorization out, "
                + "unless you export with sensitive data");
    }
}
