using System.Collections.Specialized;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Web;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Sites;

/// <summary>A shop. The first segment of a path names the page, and the query can ask for a delay
/// (<c>wait</c>, in milliseconds), codings (<c>pack</c>) and a <c>charset</c>.</summary>
internal sealed class Site(SitePlan plan) : ISite
{
    private const string Json = "application/json";

    private static readonly IReadOnlyList<string> Cookies =
    [
        "theme=dark", "theme=light; Path=/", "theme=; Max-Age=0", "wide=1; Domain=shop.test; Path=/",
        "narrow=2; Path=/echo", "theme=deep; Path=/echo; HttpOnly", "safe=3; Secure", "brief=4; Max-Age=1",
        "alien=5; Domain=other.test", "wide=; Domain=shop.test; Expires=Thu, 01 Jan 1970 00:00:00 GMT",
    ];

    private readonly Rng _rng = Rng.Stream(plan.Seed, "answers");
    private readonly Documents _documents = new(Rng.Stream(plan.Seed, "documents"));
    private readonly Dictionary<string, Instant> _sessionEnds = [];
    private readonly HashSet<string> _cache = [];

    public SiteResponse Respond(SiteRequest request, Instant now)
    {
        var target = request.Target.Split('?', 2);
        var query = HttpUtility.ParseQueryString(target.ElementAtOrDefault(1) ?? "");
        var page = target[0].Split('/').ElementAtOrDefault(1) ?? "";
        var response = page != "login" && _rng.Chance(plan.ErrorPercent, 100)
            ? Whole(500, "text/html", "<h1>Sorry</h1>")
            : Page(page, request, query, now);
        return Delayed(response, Number(query["wait"]));
    }

    public IReadOnlyList<SitePiece> Reply(SiteRequest handshake, byte[] message, Instant now)
    {
        var text = Encoding.UTF8.GetString(message);
        var echo = new JsonObject { ["type"] = "echo", ["text"] = text, ["size"] = message.Length };
        List<string> replies = _rng.Chance(1, 3) ? ["{\"type\":\"tick\",\"size\":null}"] : [];
        if (!_rng.Chance(plan.ErrorPercent, 100)) replies.Add(Documents.Text(echo));
        if (text == "page") replies.Add("<p id=\"done\" class=\"note\">ready</p>");
        return Paced(replies);
    }

    private static int Number(string? text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static SiteResponse Whole(int status, string type, string body) =>
        Whole(status, type, Encoding.UTF8.GetBytes(body));

    private static SiteResponse Whole(int status, string type, byte[] body) =>
        new(status, [("Content-Type", type)], [new SitePiece(Duration.Zero, body)]);

    private static SiteResponse With(SiteResponse response, params IEnumerable<(string, string)> headers) =>
        response with { Headers = [.. response.Headers, .. headers] };

    private static SiteResponse Delayed(SiteResponse response, int milliseconds) =>
        response.Pieces is [var first, ..] && milliseconds > 0
            ? response with
            {
                Pieces =
                [
                    first with { After = first.After + Duration.FromMilliseconds(milliseconds) },
                    .. response.Pieces.Skip(1),
                ],
            }
            : response;

    /// <summary>Repeats the request, as error pages do. So the masks of secrets have work.</summary>
    private static SiteResponse Echo(int status, SiteRequest request) => Whole(status, Json, Documents.Text(
        new JsonObject
        {
            ["method"] = request.Method,
            ["target"] = request.Target,
            ["caller"] = request.Header("Authorization"),
            ["got"] = Encoding.UTF8.GetString(request.Body),
        }));

    /// <summary>Takes the first of the <c>codes</c>, and goes to the page <c>to</c> after the last.</summary>
    private static SiteResponse Redirect(NameValueCollection query)
    {
        var codes = (query["codes"] ?? "302").Split('-', 2);
        var to = query["to"] ?? "/echo";
        var location = codes.Length == 1 ? to : $"redirect?codes={codes[1]}&to={Uri.EscapeDataString(to)}";
        return With(
            Whole(Number(codes[0]), "text/plain", "moved"),
            ("Location", location),
            ("Set-Cookie", $"hop={codes[0]}"));
    }

    private static SiteResponse Encoded(string type, Func<string?, string> write, NameValueCollection query)
    {
        var response = query["charset"] switch
        {
            "header" => Whole(200, $"{type}; charset=ISO-8859-1", Latin(write(null))),
            "inside" => Whole(200, type, Latin(write("ISO-8859-1"))),
            "none" => Whole(200, type, Latin(write(null))),
            "mark" => Whole(200, type, [0xFF, 0xFE, .. Encoding.Unicode.GetBytes(write(null))]),
            "wrong" => Whole(200, $"{type}; charset=ISO-8859-1", write(null)),
            _ => Whole(200, type, write(null)),
        };
        if (query["pack"]?.Split('-') is not { } codings) return response;
        var packed = codings.Aggregate(
            response.Pieces[0].Bytes, (body, coding) => Packing.Pack(coding, body));
        return With(response, ("Content-Encoding", string.Join(", ", codings))) with
        {
            Pieces = [new SitePiece(Duration.Zero, packed)],
        };

        static byte[] Latin(string text) => Encoding.Latin1.GetBytes(text);
    }

    private SiteResponse Page(string page, SiteRequest request, NameValueCollection query, Instant now) =>
        page switch
        {
            "login" when _rng.Chance(plan.FailedLoginPercent, 100) => Echo(403, request),
            "login" => LogIn(now),
            "account" or "renew" when !IsLoggedIn(request, now) => Whole(401, Json, "{\"error\":\"log in\"}"),
            "account" => Whole(200, Json, "{\"state\":\"active\"}"),
            "renew" => LogIn(now),
            "logout" => new SiteResponse(204, [("Set-Cookie", "sid=; Max-Age=0")], []),
            "items" => With(
                Encoded(Json, _ => _documents.Items(), query),
                ("ETag", $"\"v{_rng.Below(9)}\""), ("Vary", "Accept"), ("Vary", "Cookie")),
            "page" => Encoded("text/html", _documents.Page, query),
            "feed" => Encoded(_rng.Pick(["text/xml", "application/soap+xml"]), _documents.Feed, query),
            "cookies" => With(
                Whole(200, "text/plain", "enjoy"),
                [.. Cookies.Where(_ => _rng.Chance(1, 3)).Select(cookie => ("Set-Cookie", cookie))]),
            "export" => With(
                Whole(_rng.Pick([200, 202, 429]), Json, "{}"),
                _rng.Chance(1, 3) ? [] : [("Retry-After", $"{_rng.Below(2)}")]),
            "cached" => Cached(request.Target),
            "redirect" => Redirect(query),
            "echo" => Echo(200, request),
            "refuse" => Echo(_rng.Pick([200, 400, 422, 503]), request),
            "large" => Whole(200, "text/plain", new string('x', (int)_rng.Between(1, 100_000)) + " end"),
            "events" => new(200, [("Content-Type", "text/event-stream")], Paced(_documents.Events())),
            "lines" => new(200, [("Content-Type", "application/x-ndjson")], Paced(_documents.Lines())),
            "chat" when request.Header("Sec-WebSocket-Key") is not null => Chat(request),
            _ => Whole(404, "text/plain", "no such page"),
        };

    private SiteResponse LogIn(Instant now)
    {
        var token = $"t{_rng.Next():x16}";
        _sessionEnds[token] =
            plan.SessionMs == 0 ? Instant.Never : now + Duration.FromMilliseconds(plan.SessionMs);
        return With(
            Whole(200, Json, $"{{\"token\":\"{token}\",\"id\":{_sessionEnds.Count}}}"),
            ("Set-Cookie", $"sid={token}; Path=/; HttpOnly"));
    }

    private bool IsLoggedIn(SiteRequest request, Instant now) =>
        $"{request.Header("Authorization")} {request.Header("Cookie")}".Split(' ', '=', ';')
            .Any(word => _sessionEnds.TryGetValue(word, out var end) && now < end);

    private SiteResponse Cached(string target)
    {
        var isMiss = _cache.Add(target);
        var response = With(Whole(200, "text/plain", "an article"), ("X-Cache", isMiss ? "miss" : "hit"));
        return Delayed(response, isMiss ? plan.CacheMissMs : 0);
    }

    private SiteResponse Chat(SiteRequest request) => new(
        101,
        request.Header("Sec-WebSocket-Protocol") is { } name ? [("Sec-WebSocket-Protocol", name)] : [],
        Paced([$"{{\"type\":\"welcome\",\"room\":{_rng.Below(9)}}}"]));

    private List<SitePiece> Paced(IEnumerable<string> texts) =>
    [
        .. texts.Select(text => new SitePiece(
            Duration.FromMilliseconds(_rng.Pick([0, 0, 5, 40])), Encoding.UTF8.GetBytes(text))),
    ];
}
