using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>A request of a HAR file and its answer. Fields that begin with _ are the browsers' own.</summary>
internal sealed partial class HarEntry
{
    private static readonly string[] StaticTypes =
        ["image/", "font/", "audio/", "video/", "text/css", "text/javascript", "application/javascript",
            "application/x-javascript", "application/font", "application/wasm"];

    private static readonly string[] StaticEndings =
        [".css", ".js", ".mjs", ".map", ".png", ".jpg", ".jpeg", ".gif", ".svg", ".ico", ".webp", ".avif",
            ".woff", ".woff2", ".ttf", ".mp4", ".webm"];

    private readonly HarValue _entry;

    /// <param name="before">The start of the entry before it, in case it does not tell its own.</param>
    public HarEntry(HarValue entry, DateTimeOffset before)
    {
        _entry = entry;
        Start = DateTimeOffset.TryParse(
            entry["startedDateTime"].Text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
            out var start) ? start : before;
        var url = Request["url"].Text ?? "";
        var isSocket = url.StartsWith("ws", StringComparison.OrdinalIgnoreCase);
        Url = RecordedUrl.Parse(isSocket ? $"http{url[2..]}" : url);
        IsWebSocket = isSocket || Status == 101;
        Writes = HasNonce || (Method is not ("GET" or "HEAD" or "OPTIONS") && !IsGraphQlQuery);
    }

    public DateTimeOffset Start { get; }

    /// <summary>For a WebSocket, that of its handshake. Null if it is not for a server.</summary>
    public RecordedUrl? Url { get; }

    public bool IsWebSocket { get; }

    public HarValue Request => _entry["request"];

    public HarValue Response => _entry["response"];

    public HarValue Messages => _entry["_webSocketMessages"];

    public string Method => Request["method"].Text is { Length: > 0 } method ? method : "GET";

    /// <summary>0 without an answer.</summary>
    public int Status => Response["status"].Number is >= 100 and <= 599 and var status ? (int)status : 0;

    public bool IsRedirect => Status is >= 300 and <= 399 and not 304;

    public bool IsEventStream => Type.StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase);

    /// <summary>How long the user waited for it. Nobody waits for a stream to end.</summary>
    public TimeSpan Time => IsWebSocket || IsEventStream
        ? TimeSpan.Zero
        : TimeSpan.FromMilliseconds(Math.Clamp(_entry["time"].Number ?? 0, 0, TimeSpan.MillisecondsPerHour));

    /// <summary>Whether it took more than half of a request's usual timeout.</summary>
    public bool IsSlow => Time > TimeSpan.FromSeconds(5);

    /// <summary>Whether the browser answered it by itself, so that no server got it.</summary>
    public bool IsCached => Status != 304 && (
        _entry["_fromCache"].Text is not (null or "" or "false")
        || _entry["_fetchType"].Text is "Memory Cache" or "Disk Cache" or "Service Worker"
        || IsOfFirefoxCache
        || Response["_fetchedViaServiceWorker"].Text == "true"
        || Response["headers"].Pairs.Any(pair => RecordedRequest.Is(pair.Name, "Non-Authoritative-Reason"))
        || (Response["bodySize"].Number <= 0 && Response["content"]["size"].Number > 0
            && Response["_transferSize"].Number == 0));

    /// <summary>Whether it is an image, a font, a style or a script that is the same for all users.</summary>
    public bool IsStatic => Method is "GET" or "HEAD" && !IsWebSocket && !HasNonce
        && (StaticTypes.Any(known => Type.StartsWith(known, StringComparison.OrdinalIgnoreCase))
            || (StaticEndings.Contains(Path.GetExtension(Url!.Path).ToLowerInvariant()) && !IsJson));

    /// <summary>Whether it may make or change something. Some applications do that with links.</summary>
    public bool Writes { get; }

    /// <summary>The body of the request, as the recording has it.</summary>
    public string Sent => field ??= Request["postData"]["text"].Text ?? "";

    /// <summary>Safari records a form and its redirect as one GET, which keeps the form's body.</summary>
    public bool IsLostPost => Method == "GET" && Sent != "";

    public bool LacksBody => Status == 200 && Method != "HEAD" && Body == ""
        && (Response["content"]["size"].Number > 0 ? IsPage || IsJson : IsPage && !IsToldEmpty);

    public bool IsPage => !IsRedirect && Type.Contains("html", StringComparison.OrdinalIgnoreCase);

    public bool IsOfScript => Request["headers"].Pairs.Any(header => RecordedRequest.Is(header.Name, "Accept")
        && !header.Value.Contains("html", StringComparison.Ordinal));

    /// <summary>The body of the response; empty if the recording lacks it.</summary>
    public string Body => field ??= ReadBody();

    public PageUrl PageUrl => new(Url!.Server.Scheme == "https", Url.Authority, Url.Target);

    public string? Location => !IsRedirect ? null : Header("Location") ?? Response["redirectURL"].Text;

    private string Type => Response["content"]["mimeType"].Text ?? "";

    private bool IsJson => Type.Contains("json", StringComparison.OrdinalIgnoreCase);

    private bool HasNonce => Url?.Query is { } query && NonceField().IsMatch(query);

    // A script's write may well get nothing back, unlike a visit.
    private bool IsToldEmpty =>
        Header("Content-Length") == "0" || (Writes && Response["content"]["size"].Number == 0);

    private bool IsGraphQlQuery =>
        GraphQlQuery().IsMatch(Sent) && !Sent.Contains("mutation", StringComparison.Ordinal);

    // Firefox has no field that names its cache.
    private bool IsOfFirefoxCache => _entry["serverIPAddress"].Text is null or ""
        && Request["headersSize"].Number == 0 && Response["headersSize"].Number == 0;

    public string? Header(string name) =>
        Response["headers"].Pairs.FirstOrDefault(pair => RecordedRequest.Is(pair.Name, name)).Value;

    private string ReadBody()
    {
        var text = Response["content"]["text"].Text ?? "";
        if (Response["content"]["encoding"].Text != "base64") return text;
        var bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text, bytes, out var count)
            ? Encoding.UTF8.GetString(bytes, 0, count)
            : "";
    }

    [GeneratedRegex("(nonce|csrf|xsrf)[^&=]{0,20}=[^&]", RegexOptions.IgnoreCase)]
    private static partial Regex NonceField();

    [GeneratedRegex(@"""query"" ?: ?""(\s|\\n)*(query\b|\{)")]
    private static partial Regex GraphQlQuery();
}
