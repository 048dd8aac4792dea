using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Cli.Views;

namespace Hyperscale.Det.Shell.Cli.Formats.Import;

/// <summary>Which requests of a recording to convert.</summary>
/// <param name="Hosts">Hosts besides the target.</param>
internal sealed record RecordingChoice(IReadOnlyList<string> Hosts, bool IsStaticLeftOut);

/// <summary>Converts a HAR file, in which a browser has recorded requests.</summary>
internal sealed class HarFile
{
    private const string ToOtherHosts = "to other hosts";
    private const int ShownMax = 5;

    // Half of a request's usual timeout.
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(5);

    private readonly ConvertedJob _job;
    private readonly RecordingChoice _choice;
    private readonly HarCookies _cookies;

    // What is left out, by reason.
    private readonly OrderedDictionary<string, List<string>> _leftOut = [];
    private JsonObject? _last;
    private TimeSpan? _idleSince;
    private TimeSpan _idle;

    private HarFile(RecordingChoice choice, ConvertedJob job) =>
        (_choice, _job, _cookies) = (choice, job, new HarCookies(job));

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
        file.Tell(isOfChrome: log["creator"]["name"].Text == "WebInspector");
        return true;
    }

    private void Add(HarEntry entry)
    {
        Rest(entry);
        if (ReasonToLeaveOut(entry) is { } reason)
        {
            _leftOut.TryAdd(reason, []);
            _leftOut[reason].Add(
                entry.Url is not { } url ? $"{entry.Request["url"].Text?.Split(':')[0]}:"
                : reason == ToOtherHosts ? url.Origin : url.Path);
            return;
        }

        if (_job.Add(() => StepOf(entry)) is not { } step) return;
        Think();
        _job.RunTime += entry.Time;
        _last = step;
        if (!entry.IsWebSocket) return;
        foreach (var message in HarWebSocket.Sending(entry, _job)) _last = _job.Add(() => message);
    }

    private string? ReasonToLeaveOut(HarEntry entry) => entry switch
    {
        { Url: null } => "without the URL of a server",
        { Method: "CONNECT" } => "for a tunnel through a proxy",
        { Url: var url } when _job.TargetHost is { } target && !url.Has(target) && !_choice.Hosts.Any(url.Has)
            => ToOtherHosts,
        { Status: 0 } => "that got no answer",
        { IsCached: true } => "that the browser answered from its cache",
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
        if (request.Header("Authorization") is not null)
            _job.Note("the job has the header Authorization of the recording; if it expires, log in with a "
                + "step and extract the token");
        if (entry.IsWebSocket) return HarWebSocket.Opening(request, _job);
        if (entry.Request["httpVersion"].Text?.ToLowerInvariant().Replace("http/", "h", default)
            is ['h', '2' or '3', ..])
            _job.Note("the browser used HTTP/2 or 3, and the job uses 1.1; for HTTP/2, set version: \"2\" in "
                + "http");
        if (entry.Status == 304)
            _job.Note("some steps ask only whether the browser's copy is still good; to load it as a new "
                + "visitor does, remove If-None-Match and If-Modified-Since");
        HarBody.AddTo(request, entry.Request, _job);
        var step = RequestParts.StepOf(request, _job);
        if (entry.Status >= 400) step["expect"] = new JsonArray(entry.Status);
        if (entry.Time > Slow) step["timeout"] = $"{(int)(2 * entry.Time.TotalSeconds) + 1}s";
        return step;
    }

    // Between two requests the user did something, unless another one was still open.
    private void Rest(HarEntry entry)
    {
        if (entry.Start == default) return;
        var start = entry.Start - DateTimeOffset.UnixEpoch;
        if (start > _idleSince) _idle += start - _idleSince.Value;
        if (_idleSince is null || start + entry.Time > _idleSince) _idleSince = start + entry.Time;
    }

    private void Think()
    {
        const long TenthsMax = 10 * 3600;
        var tenths = (long)(_idle.TotalSeconds * 10);
        _idle = TimeSpan.Zero;
        if (_last is null || tenths == 0) return;
        if (tenths > TenthsMax) _job.Note("shortened a pause of the recording to 1h");
        var milliseconds = 100 * Math.Min(tenths, TenthsMax);
        _last["think"] = Duration.FromMilliseconds(milliseconds).ToString();
        _job.RunTime += TimeSpan.FromMilliseconds(milliseconds);
    }

    private void Tell(bool isOfChrome)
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
        if (isOfChrome && _cookies.IsEmpty && _job.StepCount > 0)
            _job.Note("the recording has no cookies; Chrome leaves them and the header Authorization out, "
                + "unless you export with sensitive data");
    }
}
