using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Twins;

/// <summary>A shop with exports that users poll, and with lists that they go through.</summary>
/// <param name="trouble">Null for a healthy target.</param>
/// <param name="exportsPerSecond">What a queue would have to make.</param>
internal sealed class TwinSite(ulong seed, Trouble? trouble, long exportsPerSecond) : ISite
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

    private static readonly Duration ExportTime = Duration.FromMilliseconds(300);

    private readonly Rng _rng = Rng.Stream(seed, "latencies");
    private readonly List<Instant> _doneAt = [];
    private readonly HashSet<string> _keys = [];
    private Instant _freeAt;
    private int _owed = 50;

    public SiteResponse Respond(SiteRequest request, Instant now)
    {
        var path = request.Target.Split('/');
        var isOn = now - WorldClock.Start >= trouble?.From && now - WorldClock.Start < trouble?.Until;
        var kind = isOn ? trouble?.Kind : null;
        var latency = _rng.Between(Duration.FromMilliseconds(5), Duration.FromMilliseconds(40));
        if (kind == TroubleKind.Pauses) latency += WorldClock.Start + trouble!.Until - now;
        if (kind is TroubleKind.Hangs or TroubleKind.Fails && path[1] == trouble!.Page && IsHit())
            return kind == TroubleKind.Fails ? Json(500, "{}") : Json(200, "{}", Duration.FromMinutes(60));

        if (kind == TroubleKind.SendsAway && path[1] == trouble!.Page && IsHit())
            return Json(200, "{}", latency) with { Headers = [("Retry-After", "3600")] };

        return path[1] switch
        {
            Login when kind == TroubleKind.RefusesLogins && IsRefused(request) => Json(401, "{}"),
            Export => Json(200, $$"""{"id": {{NewExport(kind, now)}}}""", latency),
            Poll when path is [.., "status"] && _doneAt[Number(path[2])] > now =>
                Json(_rng.Pick([202, 429]), "{}", latency) with { Headers = [("Retry-After", "0.2")] },
            Cart when !_keys.Add(path[2]) => Json(409, "{}"),
            Poll => Json(200, $$"""{"done": {{(_doneAt[Number(path[2])] <= now ? 1 : 0)}} }""", latency),
            List => Json(200, kind == TroubleKind.EmptyLists ? """{"all": []}""" : """{"all": [1, 2]}"""),
            _ => Json(200, "{}", latency),
        };
    }

    public IReadOnlyList<SitePiece> Reply(SiteRequest handshake, byte[] message, Instant now) => [];

    private static SiteResponse Json(int status, string body, Duration after = default) =>
        new(status, [("Content-Type", "application/json")], [new(after, Encoding.UTF8.GetBytes(body))]);

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private int NewExport(TroubleKind? kind, Instant now)
    {
        var start = kind == TroubleKind.DoneAfterEnd ? WorldClock.Start + trouble!.Until : now;
        if (kind == TroubleKind.Queues)
        {
            start = Instant.Later(_freeAt, now);
            _freeAt = start + (Duration.FromSeconds(100) / (exportsPerSecond * (100 - trouble!.Percent)));
        }
        _doneAt.Add(kind == TroubleKind.NeverDone && IsHit()
            ? Instant.Never
            : start + (ExportTime * (kind == TroubleKind.SlowExports ? 5 : 1)));
        return _doneAt.Count - 1;
    }

    private bool IsRefused(SiteRequest request) =>
        Number(request.Header(JobHeaders.User)!) * trouble!.Percent % 100 < trouble.Percent;

    // By turns and not by chance, so that a short run gets the whole share.
    private bool IsHit() => (_owed = (_owed % 100) + trouble!.Percent) >= 100;
}
