using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Twins;

/// <summary>A shop with exports that users poll, lists that they go through, a stream and a chat.</summary>
/// <param name="troubles">Empty for a healthy target.</param>
/// <param name="exportsPerSecond">What a queue would have to make.</param>
internal sealed class TwinSite(
    ulong seed, IReadOnlyList<Habit> habits, IReadOnlyList<Trouble> troubles, long exportsPerSecond) : ISite
{
    public const string Login = "login";
    public const string Home = "home";
    public const string Export = "export";
    public const string Poll = "poll";
    public const string List = "list";
    public const string Item = "item";
    public const string Cart = "cart";
    public const string Pay = "pay";
    public const string Logout = "logout";
    public const string Report = "report";
    public const string Feed = "feed";
    public const string Chat = "chat";
    public const string Image = "image";
    public const string Gallery = "gallery";
    public const string Asset = "asset";
    public const string Script = "app.js";
    public const string Books = "books";

    private const string MissingIcon = "favicon.ico";
    private const int RareErrorEvery = 400;

    private const string GalleryPage = $"""
        <link rel="icon" href="/{Asset}/{MissingIcon}"><script src="/{Asset}/{Script}"></script>
        <img src="/{Asset}/1.png"><img src="/{Asset}/2.png"><img src="/{Asset}/3.png">
        """;

    private static readonly Duration ExportTime = Duration.FromMilliseconds(300);
    private static readonly Duration CrawlTime = Duration.FromMilliseconds(1500);
    private static readonly SitePiece Event = new(Duration.FromMilliseconds(500), [.. "data: news\n\n"u8]);
    private static readonly SitePiece Welcome = new(Duration.FromMilliseconds(5), [.. "welcome"u8]);
    private static readonly SitePiece Close1011 = new(Duration.FromSeconds(1), [3, 243]) { Closes = true };
    private static readonly SitePiece Drop = new(Duration.FromSeconds(1), []) { Closes = true };
    private static readonly SitePiece Farewell = Drop with { After = Duration.FromMilliseconds(20) };

    private readonly HealthyLatencies _latencies = new(seed, habits);
    private readonly Rng _statuses = Rng.Stream(seed, "statuses");
    private readonly List<Instant> _doneAt = [];
    private readonly HashSet<string> _keys = [];
    private readonly Dictionary<TroubleKind, int> _owed = [];
    private int _requests;
    private Instant _freeAt;
    private Instant _now;

    public SiteResponse Respond(SiteRequest request, Instant now)
    {
        _now = now;
        var path = request.Target.Split('/');
        var page = path[1];
        var latency = page switch
        {
            Report => _latencies.DrawSlow(),
            Login => _latencies.DrawLogin(now),
            _ => _latencies.Draw(now),
        };
        if (Find(TroubleKind.Crawls) is not null) latency = CrawlTime;
        latency += FindPause(now - WorldClock.Start, latency);
        var isRareError = habits.Contains(Habit.FailsRarely) && ++_requests % RareErrorEvery == 0;
        if (isRareError || Hits(TroubleKind.Fails, page)) return Json(500, "{}", latency);
        if (Hits(TroubleKind.Hangs, page) || Find(TroubleKind.Dies) is not null)
            return Json(200, "{}", Trouble.Always);
        if (Hits(TroubleKind.ForgetsSessions, page))
            return Json(302, "{}", latency) with { Headers = [("Location", $"/{Login}")] };
        if (Hits(TroubleKind.SendsAway, page))
            return Json(200, "{}", latency) with { Headers = [("Retry-After", "3600")] };
        return page switch
        {
            Login when IsRefused(request) => Json(401, "{}"),
            Login when request.Method == "POST" && habits.Contains(Habit.RedirectsLogins) =>
                Json(302, "{}", latency) with { Headers = [("Location", $"/{Home}")] },
            Gallery => Json(200, GalleryPage, latency) with { Headers = [("Content-Type", "text/html")] },
            Asset when path[2] == MissingIcon || Hits(TroubleKind.LosesAssets, path[2]) => Json(404, "{}"),
            Books when Find(TroubleKind.UnbalancesBooks) is not null => Json(409, "{}"),
            Export => Json(200, $$"""{"id": {{AddExport()}}}""", latency),
            Poll when path is [.., "status"] && _doneAt[Number(path[2])] > now =>
                Json(_statuses.Pick([202, 429]), "{}", latency) with { Headers = [("Retry-After", "0.2")] },
            Cart when !_keys.Add(path[2]) => Json(409, "{}"),
            Poll => Json(200, $$"""{"done": {{(_doneAt[Number(path[2])] <= now ? 1 : 0)}} }""", latency),
            List when Find(TroubleKind.EmptyLists) is not null => Json(200, """{"all": []}""", latency),
            List => Json(200, """{"all": [1, 2]}""", latency),
            Feed => Stream(events: Hits(TroubleKind.GoesSilent) ? 2 : 30),
            Chat => new(101, [], ChooseChat()),
            _ => Json(200, "{}", latency),
        };
    }

    public IReadOnlyList<SitePiece> Reply(SiteRequest handshake, byte[] message, Instant now) => [];

    private static SiteResponse Json(int status, string body, Duration after = default) =>
        new(status, [("Content-Type", "application/json")], [new(after, Encoding.UTF8.GetBytes(body))]);

    private static SiteResponse Stream(int events) => new(
        200, [("Content-Type", "text/event-stream")],
        [.. Enumerable.Repeat(Event, events), Event with { After = Trouble.Always }]);

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private SitePiece[] ChooseChat()
    {
        if (Hits(TroubleKind.BreaksSockets)) return [Welcome, Close1011];
        if (Hits(TroubleKind.DropsSockets)) return [Welcome, Drop];
        return habits.Contains(Habit.SaysFarewell) ? [Welcome, Farewell] : [Welcome];
    }

    private Trouble? Find(TroubleKind kind) => troubles.FirstOrDefault(one =>
        one.Kind == kind && _now - WorldClock.Start >= one.From && _now - WorldClock.Start < one.Until);

    // A pause also holds the answers that are under way when it begins.
    private Duration FindPause(Duration at, Duration latency) =>
        troubles.FirstOrDefault(one => one.Kind == TroubleKind.Pauses) is { } pause
        && at + latency >= pause.From && at < pause.Until
            ? pause.Until - Duration.Longer(at, pause.From)
            : Duration.Zero;

    private int AddExport()
    {
        var start = (WorldClock.Start + Find(TroubleKind.DoneAfterEnd)?.Until) ?? _now;
        if (Find(TroubleKind.Queues) is { } queue)
        {
            start = Instant.Later(_freeAt, _now);
            _freeAt = start + (Duration.FromSeconds(100) / (exportsPerSecond * (100 - queue.Percent)));
        }
        _doneAt.Add(Hits(TroubleKind.NeverDone)
            ? Instant.Never
            : start + (ExportTime * (Find(TroubleKind.SlowExports) is null ? 1 : 5)));
        return _doneAt.Count - 1;
    }

    private bool IsRefused(SiteRequest request) => Find(TroubleKind.RefusesLogins) is { } trouble
        && Number(request.Header(JobHeaders.User)!) * trouble.Percent % 100 < trouble.Percent;

    // By turns and not by chance, so that a short run gets the whole share.
    private bool Hits(TroubleKind kind, string? page = null)
    {
        if (Find(kind) is not { } trouble || (page ?? trouble.Page) != trouble.Page) return false;
        _owed[kind] = (_owed.GetValueOrDefault(kind, 50) % 100) + trouble.Percent;
        return _owed[kind] >= 100;
    }
}
