using System.Text;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Load.Generator.Steps;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Pages;

/// <summary>Assets, links and forms.</summary>
public sealed class PageTests
{
    private const string Visit = "{ url: @/d/page, assets: true }";
    private const string Date = "Date: Mon, 01 Jan 2024 00:00:00 GMT";

    [Theory]
    [InlineData("<img src=a><img src=' ../b?x&amp;y#top '><IMG SRC=/d/a>", "/d/a /b?x&y")]
    [InlineData("<base href=/e/><script src=a></script><link rel='Shortcut Icon' href=b>", "/e/a /e/b")]
    [InlineData("<script nomodule src=a></script><script type=text/plain src=b></script>", "")]
    [InlineData(
        "<link rel=canonical href=a><link rel=stylesheet disabled href=b><iframe src=c></iframe>", "")]
    [InlineData("<textarea><img src=a></textarea><svg><title/></svg><img src=b><img src=''>", "/d/b")]
    [InlineData(
        "<img src=a srcset='b 2x'><img src=c srcset='d 100w, e 200w'><img srcset=f>", "/d/a /d/e /d/f")]
    [InlineData("<img src=a srcset='b 2x, c 1x'>", "/d/c")]
    [InlineData(
        "<picture><source media=x srcset=a><source srcset=b><img src=c></picture><img src=d>", "/d/b /d/d")]
    [InlineData("<video poster=a src=b></video><input type=image src='é 1'>", "/d/a /d/%C3%A9%201")]
    [InlineData(
        "<img src=//other.test/a><img src=http://shop.test:81/b><img src=//shop.test@other.test/c>", "")]
    [InlineData("<img srcset='/w=1,q=2/a 1x,/w=2,q=2/a 2x'><img src=\"{b}?'\">", "/w=1,q=2/a /d/%7Bb%7D?%27")]
    [InlineData("<img srcset='a 320w, b 640w, c 1280w' sizes='(max-width: 600px) 100vw, 600px'>", "/d/b")]
    public void A_page_loads_what_it_names(string html, string paths)
    {
        var target = Serving(html);
        new YamlJob(Visit).RunOn(target);

        Assert.Equal(paths, string.Join(' ', target.Requests.Skip(1).Select(TargetOf)));
    }

    [Theory]
    [InlineData("Cache-Control: max-age=60", null)]
    [InlineData("Cache-Control: max-age=1\r\nETag: \"1\"", "If-None-Match: \"1\"")]
    [InlineData("Cache-Control: no-cache\r\nLast-Modified: then", "If-Modified-Since: then")]
    [InlineData("Cache-Control: max-age=60, no-store\r\nETag: \"1\"", "")]
    [InlineData("Cache-Control: max-age=60\r\nAge: 59", "")]
    [InlineData("Cache-Control: max-age=99999999999999999999", null)]
    [InlineData("Cache-Control: max-age=60\r\nVary: *", "")]
    [InlineData("Cache-Control: max-age=60\r\nVary: Accept, Cookie", "")]
    [InlineData($"{Date}\r\nExpires: Mon, 01 Jan 2024 00:01:00 GMT", null)]
    [InlineData(
        $"{Date}\r\nExpires: 0\r\nLast-Modified: Sun, 01 Jan 2023 00:00:00 GMT", "If-Modified-Since: Sun")]
    [InlineData($"{Date}\r\nLast-Modified: Sun, 31 Dec 2023 23:59:00 GMT", null)]
    [InlineData($"{Date}\r\nLast-Modified: Sun, 31 Dec 2023 23:59:50 GMT", "If-Modified-Since: Sun")]
    [InlineData("X: 1", "")]
    public void Two_seconds_later_the_cache_is_used_or_asks(string headers, string? question)
    {
        var target = Serving("<img src=a>", headers);
        new YamlJob($"{{ url: @/d/page, assets: true, think: 2s }}, {Visit}").RunOn(target);

        Assert.Equal(question is null ? 3 : 4, target.Requests.Count);
        var asked =
            target.Requests[^1].Text.Split("\r\n").FirstOrDefault(line => line is ['I', 'f', '-', ..]) ?? "";
        Assert.Equal(
            question ?? "", asked[..Math.Min(asked.Length, question is null or "" ? 1 : question.Length)]);
    }

    [Fact]
    public void Assets_are_in_no_total_and_fail_only_the_row_of_the_whole_page()
    {
        var target = Serving("<img src=a><img src=404><img src=//other.test/b><img src=//cdn.test/c>");
        var stats = new YamlJob(
            "{ name: p, url: @/d/page, assets: [other.test], auth: { bearer: t } }, { url: @/next }")
            .RunOn(target);

        Assert.Equal((2, 0, 1), (stats.Requests, stats.Errors, stats.Iterations!.Completed));
        var assets = Assert.Single(stats.Apart);
        Assert.Equal(
            (StepRole.Assets, 3, 1), (assets.Role, assets.Steps[0].Requests, assets.Steps[0].Errors));
        Assert.Equal(("p with assets", 1), (stats.Groups[0].Name, stats.Groups[0].Errors));
        Assert.Contains("assets of cdn.test", Assert.Single(stats.Notes).Text, StringComparison.Ordinal);
        Assert.Equal(["/d/page", "/d/a", "/d/404"], target.Requests.Where(HasToken).Select(TargetOf));

        static bool HasToken(ScriptedRequest request) =>
            request.Text.Contains("Bearer t", StringComparison.Ordinal);
    }

    [Fact]
    public void A_result_names_the_asset_that_fails()
    {
        var job = new YamlJob(Visit, Load: "vus: 1, iterations: 3");
        var stats = job.RunOn(Serving("<img src=a><img src=404>"));

        var failed = Assert.Single(stats.Assets, asset => asset.Errors > 0);
        Assert.Equal(("http://shop.test/d/404", 3, 3), (failed.Url, failed.Requests, failed.Errors));
    }

    [Fact]
    public void A_job_lists_some_assets_and_skips_others()
    {
        var target = Serving("<img src=a.png><img src=ads/b.png><img src=c.GIF>");
        new YamlJob("{ url: @/d/page, moreAssets: [/f.woff2, a.png], skipAssets: [/ads/, '/d/*.gif'] }")
            .RunOn(target);

        Assert.Equal(["/d/a.png", "/f.woff2"], target.Requests.Skip(1).Select(TargetOf));
    }

    [Theory]
    [InlineData("{ url: @/d/page }", "")]
    [InlineData(Visit, "document image")]
    [InlineData("{ url: @/d/page }, { url: @/api, body: { a: 1 } }, { click: a }", "document empty document")]
    public void Only_a_user_with_assets_or_clicks_asks_as_a_browser(string steps, string destinations)
    {
        var target = Serving("<img src=a><a href=b></a>");
        new YamlJob(steps).RunOn(target);

        var asked = target.Requests.Where(request => HeaderOf(request, "User-Agent") is not null).ToList();
        var told = asked.Select(request => HeaderOf(request, "Sec-Fetch-Dest"));
        Assert.Equal(destinations, string.Join(' ', told));
        Assert.All(asked, request => Assert.Equal("gzip, deflate, br", HeaderOf(request, "Accept-Encoding")));
    }

    [Theory]
    [InlineData("", "#c", "/d/x")]
    [InlineData("HX-Request: yes", "#c", "/d/x")]
    [InlineData("HX-Request: yes", "#new", "/d/y")]
    public void A_piece_of_HTML_adds_to_the_page(string header, string selector, string clicked)
    {
        var target = new VirtualTarget(request => Html(
            request.Number == 1 ? "<!doctype html><a id=c href=x></a>" : "<a id=new href=y></a>"));
        var call = $"{{ url: @/api/rows, headers: {{ {header} }} }}";
        new YamlJob($"{{ url: @/d/page }}, {call}, {{ click: '{selector}' }}").RunOn(target);

        Assert.Equal(clicked, TargetOf(target.Requests[2]));
    }

    [Fact]
    public void The_assets_of_a_piece_are_relative_to_its_page()
    {
        var target = new VirtualTarget(request => Html(request.Number == 2 ? "<img src=a>" : "<html>"));
        new YamlJob($"{Visit}, {{ url: @/api/rows, assets: true, headers: {{ HX-Request: yes }} }}")
            .RunOn(target);

        Assert.Equal("/d/a", TargetOf(target.Requests[^1]));
    }

    [Fact]
    public void A_page_with_too_many_assets_fails()
    {
        var target = Serving(string.Concat(Enumerable.Range(0, 1001).Select(i => $"<img src=a{i}>")));
        var stats = new YamlJob(Visit).RunOn(target);

        Assert.Single(target.Requests);
        Assert.Equal("the page names more than 1000 assets", Assert.Single(stats.ErrorKinds).Kind);
    }

    [Fact]
    public async Task A_page_cannot_lead_to_a_forbidden_target()
    {
        using var forbidden = new ScriptedTarget(_ => ScriptedResponse.Ok);
        using var target =
            new ScriptedTarget(_ => Html($"<img src={forbidden.Url}/a><img src={forbidden.Url}/b>"));
        var stats = await OneIteration.OfAsync(
            $$"""{ "steps": [{ "url": "{{target.Url}}", "assets": ["{{forbidden.Url}}"] }] }""",
            [$"127.0.0.1:{target.Port}"]);

        Assert.Empty(forbidden.Requests);
        Assert.Equal(
            (1, "not sent: target not allowed"), (stats.Dropped, Assert.Single(stats.ErrorKinds).Kind));
    }

    [Theory]
    [InlineData("<a href='../x?a=1&amp;b'><b id=c></b></a>", "", "GET /x?a=1&b")]
    [InlineData(
        "<form id=c action='s?old'><input name=q value=1><input type=submit></form>", "", "GET /d/s?q=1")]
    [InlineData("<base href=/e/><form id=c method=post><button name=b value=1></button></form>", "",
        "POST /d/page b=1")]
    [InlineData(
        "<form id=f method=post action=s><input type=hidden name=t value='&#233; +'><input name=u>"
        + "<input name=v><button name=b value=1></button></form>"
        + "<button id=c form=f name=b value=2 formaction=o>",
        ", form: { u: [a, b], new: n }", "POST /d/o t=%C3%A9+%2B&u=a&u=b&v=&b=2&new=n")]
    [InlineData(
        "<form id=c method=post><textarea name=a>\n1\n2</textarea><input type=radio name=r value=1>"
        + "<input type=radio name=r value=2 checked><select name=s><option disabled>x<option> y  z</select>"
        + "<fieldset disabled><input name=no></fieldset><input type=file name=f><input type=image name=i>",
        "", "POST /d/page a=1%0D%0A2&r=2&s=y+z&f=&i.x=0&i.y=0")]
    [InlineData(
        "<table><form id=c method=post><tr><td><input name=a value=1></table>", "", "POST /d/page a=1")]
    [InlineData(
        "<form id=c><input type=radio name=r value=1 checked><input type=radio name=r value=2 checked>"
        + "<input type=range name=a><input type=range name=b min=1 max=4><input type=color name=c>"
        + "<input type=number name=n value=x><input type=email name=e value=' a '>",
        "", "GET /d/page?r=2&a=50&b=3&c=%23000000&n=&e=a")]
    [InlineData(
        "<form id=c><input type=hidden name=n value=0><input type=checkbox name=n value=1 checked></form>",
        ", form: { n: [] }", "GET /d/page?n=0")]
    [InlineData("<div><form id=c></div><input name=a value=1></form><input name=b>", "", "GET /d/page?a=1")]
    [InlineData(
        "<form id=c accept-charset=latin1><input name=a value=ü日>", "", "GET /d/page?a=%FC%26%2326085%3B")]
    public void A_click_sends_what_a_browser_does(string html, string fields, string sent)
    {
        var target = Serving(html);
        new YamlJob($"{{ url: @/d/page }}, {{ url: @/api }}, {{ click: '#c'{fields} }}").RunOn(target);

        var last = target.Requests[^1];
        Assert.Equal(sent, $"{last.Line[..^" HTTP/1.1".Length]} {last.Text.Split("\r\n\r\n")[1]}".TrimEnd());
    }

    [Fact]
    public void A_form_uploads_a_file_of_the_job()
    {
        var target = Serving("<form method=post enctype=multipart/form-data><input type=file name=f></form>");
        new YamlJob("{ url: @/d/page }, { click: form, multipart: [{ name: f, file: a.txt }] }")
            .RunOn(target.With("a.txt", "text"));

        Assert.Contains(
            "name=\"f\"; filename=\"a.txt\"\r\nContent-Type: application/octet-stream\r\n\r\ntext\r\n--",
            target.Requests[^1].Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("<p>", "the page has no such element")]
    [InlineData("<p id=c>", "its element is <p>, and no link, form or submit button")]
    [InlineData("<a id=c href=javascript:go()>", "it leads to no http or https URL")]
    [InlineData("<form><button id=c disabled>", "the button is disabled")]
    [InlineData("<form id=c method=dialog>", "its form only closes a dialog")]
    [InlineData(
        "<a id=c href=#>", "it leads to a place in the same page, so only a script can send a request")]
    public void A_click_that_does_nothing_is_an_error_of_its_page(string html, string reason)
    {
        var stats = new YamlJob("{ url: @/d/page }, { name: c, click: '#c' }").RunOn(Serving(html));

        Assert.Equal((1, 1), (stats.Requests, stats.Errors));
        Assert.Equal($"cannot send 'c': click: {reason}", Assert.Single(stats.ErrorKinds).Kind);
    }

    [Fact]
    public void A_link_keeps_its_page_for_later_steps()
    {
        var target = Serving("<a href=mailto:a></a><a href=x></a><a href=../y/z></a>");
        new YamlJob("""
            { url: @/d/page?1, extract: { all: { link: a, match: all },
              at: { url: true, regex: 'test(.*)' } } },
            { forEach: '${all}', url: '${item}' }, { url: 'http://shop.test${at}' }
            """).RunOn(target);

        Assert.Equal(["/d/x", "/y/z", "/d/page?1"], target.Requests.Skip(1).Select(TargetOf));
    }

    [Theory]
    [InlineData("{ click: a }", "begins without a page")]
    [InlineData("{ url: @/a }, { click: a, method: POST }", "does not go with click")]
    [InlineData("{ url: @/a }, { click: 'a[' }", "a CSS selector")]
    [InlineData("{ url: @/a, assets: ['*.test'] }", "a host")]
    [InlineData("{ name: a, url: @/a, assets: true }, { name: a with assets, url: @/a }", "rename the step")]
    public void What_a_page_cannot_do_is_refused(string steps, string message) =>
        Assert.Contains(message, new YamlJob(steps).Fault(), StringComparison.Ordinal);

    private static string TargetOf(ScriptedRequest request) => request.Line.Split(' ')[1];

    private static string? HeaderOf(ScriptedRequest request, string name) => request.Text.Split("\r\n")
        .SingleOrDefault(line => line.StartsWith($"{name}: ", StringComparison.Ordinal))
        ?[(name.Length + 2)..];

    private static ScriptedResponse Html(string html, int cookie = 0)
    {
        var body = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(html));
        return new($"HTTP/1.1 200 OK\r\nContent-Type: text/html; charset=utf-8\r\nSet-Cookie: n={cookie}\r\n"
            + $"Content-Length: {body.Length}\r\n\r\n{body}");
    }

    private static VirtualTarget Serving(string html, string headers = "X: 1") => new(request =>
        request.Line.StartsWith("GET /d/page", StringComparison.Ordinal) ? Html(html, request.Number)
        : TargetOf(request) == "/d/404" ? ScriptedResponse.Status(404)
        : new($"HTTP/1.1 200 OK\r\n{headers}\r\nContent-Length: 0\r\n\r\n"));
}
