using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Verdicts;

/// <summary>What a damaged page does with a request. Each one is worse than those before it.</summary>
internal enum Harm : byte { Slow, SlowAndWrong, Silent }

/// <summary>Makes a target worse.</summary>
/// <param name="Page">Null for all.</param>
/// <param name="Percent">Of the requests for that page.</param>
/// <param name="Delay">Is added to the latency.</param>
internal sealed record Damage(string? Page, int Percent, Harm Harm, Duration Delay)
{
    /// <summary>When it begins, since the world began.</summary>
    public Duration From { get; init; }

    public override string ToString() =>
        $"from {From} on, {Percent}% of the answers of {(Page is null ? "all pages" : $"page {Page}")} "
        + Harm switch
        {
            Harm.Slow => $"take {Delay} longer",
            Harm.SlowAndWrong => $"have status 500, and take {Delay} longer",
            Harm.Silent => "never end",
        };
}

/// <summary>A target whose quality is known. Its pages have random latencies, each of its own size.</summary>
/// <param name="damage">Null for a healthy target.</param>
internal sealed class TrialSite(ulong seed, Damage? damage) : ISite
{
    public const string Login = "login";
    public const string Item = "item";

    /// <summary>The first is so quick that no percentile of the mix shows when it gets slower.</summary>
    public static readonly IReadOnlyList<string> Pages = ["home", "search", Item];

    private readonly Rng _rng = Rng.Stream(seed, "latencies");
    private int _owed = 50;

    public static SiteResponse Respond(int status, Duration after) =>
        new(status, [("Content-Type", "text/plain")], [new SitePiece(after, [.. "a page"u8])]);

    public SiteResponse Respond(SiteRequest request, Instant now)
    {
        var page = request.Target.Split('/')[1];
        var usual = Duration.FromMilliseconds(page == Item ? 80 : page == Pages[1] ? 60 : 3);
        // Most answers are near the usual latency, and a few are far above it.
        var latency = usual + _rng.Between(Duration.Zero, usual / (_rng.Chance(1, 20) ? 1 : 4));
        if (!IsHit(page, now)) return Respond(200, latency);
        return damage!.Harm switch
        {
            Harm.Slow => Respond(200, latency + damage.Delay),
            Harm.SlowAndWrong => Respond(500, latency + damage.Delay),
            Harm.Silent => Respond(200, Duration.FromMinutes(60)),
        };
    }

    public IReadOnlyList<SitePiece> Reply(SiteRequest handshake, byte[] message, Instant now) => [];

    // By turns and not by chance, so that a short run gets the whole share.
    private bool IsHit(string page, Instant now)
    {
        if (damage is null || (damage.Page ?? page) != page || now - WorldClock.Start < damage.From)
            return false;
        _owed = (_owed % 100) + damage.Percent;
        return _owed >= 100;
    }
}
