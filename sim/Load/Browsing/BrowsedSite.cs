using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Browsing;

/// <summary>What a page means, as the site knows it. So the interpreter needs to parse no HTML.</summary>
/// <param name="Fields">What its form sends with the button <c>go</c>.</param>
internal sealed record PageMeaning(
    IReadOnlyList<Uri> Assets, Uri Link, Uri Action, string Encoding,
    IReadOnlyList<(string Name, string Value)> Fields);

/// <summary>A web application: pages with assets, links and forms, and an API.</summary>
/// <remarks>The first segment of an asset's name says how it may be cached.</remarks>
internal sealed class BrowsedSite(ulong seed) : ISite
{
    public const string AssetFolder = "/a/";

    private static readonly string[] Kinds =
        ["fresh", "fresh", "brief", "tagged", "never", "old", "aged", "missing", "moved", "gone", "away"];

    private readonly Dictionary<SiteResponse, PageMeaning> _pages = new(ReferenceEqualityComparer.Instance);
    private readonly Rng _rng = Rng.Stream(seed, "browsed");
    private int _count;

    /// <summary>Null unless it is a page.</summary>
    public PageMeaning? MeaningOf(SiteResponse response) => _pages.GetValueOrDefault(response);

    public SiteResponse Respond(SiteRequest request, Instant now)
    {
        var url = new Uri($"http://{request.Host}{request.Target}");
        return url.Segments[1] switch
        {
            "a/" => Asset(url.Segments[2].TrimEnd('/'), url.Segments[3], request.Header("If-None-Match")),
            "p/" => Page(url),
            "go/" => Of(303, "", ("Location", $"/p/{_rng.Below(3)}/x/index?saved={++_count}")),
            "flaky/" when _rng.Chance(1, 6) => Of(500, "{}"),
            "api/" when url.Segments[2] == "use" => Of(200, "<p>used</p>", ("Content-Type", "text/html")),
            _ => Data(),
        };
    }

    public IReadOnlyList<SitePiece> Reply(SiteRequest handshake, byte[] message, Instant now) => [];

    private static SiteResponse Of(int status, string body, params (string, string)[] headers) =>
        new(status, headers, body == "" ? [] : [new SitePiece(Duration.Zero, Encoding.UTF8.GetBytes(body))]);

    private static SiteResponse Asset(string kind, string name, string? known)
    {
        var (tag, status) = (("ETag", $"\"{name}\""), known is null ? 200 : 304);
        var body = status == 200 ? new string('x', 300) : "";
        return kind switch
        {
            "fresh" => Of(200, body, ("Cache-Control", "public, max-age=3600")),
            "brief" => Of(status, body, ("Cache-Control", "max-age=1"), tag),
            "tagged" => Of(status, body, ("Cache-Control", "max-age=3600, no-cache"), tag),
            "never" => Of(200, body, ("Cache-Control", "no-store"), tag),
            "aged" => Of(status, body, ("Cache-Control", "max-age=60"), ("Age", "60"), tag),
            "old" => Of(
                200, body, ("Date", "Mon, 01 Jan 2024 00:00:00 GMT"),
                ("Last-Modified", "Sun, 01 Jan 2023 00:00:00 GMT")),
            "moved" => Of(302, "", ("Location", $"../brief/{name}")),
            "gone" => Of(301, "", ("Location", $"/a/tagged/{name}")),
            "away" => Of(302, "", ("Location", $"http://{LoadJob.Hosts[1]}/a/fresh/{name}")),
            _ => Of(404, "no"),
        };
    }

    private SiteResponse Data() => Of(
        200,
        $$"""{"v":"v{{++_count}}","ids":[{{string.Join(',', Enumerable.Range(1, (int)_rng.Below(15)))}}]}""",
        ("Content-Type", "application/json"), ("Set-Cookie", $"c{_count % 3}=1; Path=/"));

    // Each page has the same assets every time, in ever other words.
    private SiteResponse Page(Uri url)
    {
        var own = Rng.Stream(seed, "page", url.Segments[2]);
        var from = own.Chance(1, 3) ? new Uri(url, "/b/c/") : url;
        List<Uri> assets =
        [
            .. Enumerable.Range(0, own.Pick([0, 2, 9, 20])).Select(_ => new Uri(
                $"http://{LoadJob.Hosts[own.Pick([0, 0, 0, 0, 1, 2])]}"
                + $"/a/{own.Pick(Kinds)}/{own.Below(3)}?x=1&y=2")),
        ];
        var meaning = new PageMeaning(
            assets, new Uri(url, $"/p/{own.Below(3)}/x/index?from=link&n=1"), new Uri(url, "/go/save?old=1"),
            own.Pick(["get", "application/x-www-form-urlencoded", "multipart/form-data"]),
            [("token", $"t{++_count} &é"), ("text", "old"), ("on", "on"), ("size", "m"), ("do", "go")]);

        // A link to a place in the same page would send nothing.
        var place = meaning.Link == url ? "" : "#top";
        var html = (from == url ? "<!doctype html>" : "<html><base href=/b/c/>")
            + string.Concat(assets.Select(one => Tag(Written(from, one))))
            + $"<a class=next href=' {Written(from, meaning.Link)}{place}'><b>next</b></a>"
            + Form(meaning, from);
        var response =
            Of(200, html, ("Content-Type", "text/html; charset=utf-8"), ("Set-Cookie", "sid=1; Path=/"));
        _pages[response] = meaning;
        return response;
    }

    private string Form(PageMeaning page, Uri from) => $"""
        <form id=f action="{Written(from, page.Action)}"
            {(page.Encoding == "get" ? "" : $"method=POST enctype={page.Encoding}")}>
        <input type=hidden name=token
            value="{page.Fields[0].Value.Replace("&", "&amp;", StringComparison.Ordinal)}">
        <textarea name=text>old</textarea><input type=checkbox name=on checked><input type=checkbox name=off>
        <input type=checkbox name=unticked checked>
        <input name=locked value=1 disabled><select name=size><option>s<option selected>m</select>
        <button name=do value=go>go</button><button name=do value=stop>stop</button></form>
        """;

    private string Tag(string url) => string.Format(CultureInfo.InvariantCulture, _rng.Pick(
    [
        "<img src='{0}'>", "<IMG alt='>' SRC=\"{0}\">", "<script src='{0}'></script>",
        "<link href='{0}' rel=Stylesheet>", "<img src='{0}'><!-- <img src=/a/fresh/comment> -->",
        "<img src='{0}'><noscript><img src=/a/fresh/no></noscript>",
        "<img src='{0}'><script>'<img src=/a/fresh/text>'</script>",
        "<img src='{0}'><link rel=next href=/a/fresh/next>",
        "<img src='{0}'><template><img src=/a/fresh/unused></template><img src='data:,'>",
    ]), url);

    private string Written(Uri from, Uri to) => (_rng.Below(to.Host == from.Host ? 4 : 2) switch
    {
        0 => to.AbsoluteUri.Replace(".test/", _rng.Pick([".test/", ".TEST:80/"]), StringComparison.Ordinal),
        1 => $"//{to.Host}{to.PathAndQuery}",
        2 => to.PathAndQuery,
        _ => from.MakeRelativeUri(to) is { OriginalString: ['.', ..] } relative
            ? relative.OriginalString
            : to.PathAndQuery,
    }).Replace("&", "&amp;", StringComparison.Ordinal);
}
