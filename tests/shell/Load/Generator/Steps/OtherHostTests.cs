using System.Text;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.Generator.Steps;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

/// <summary>What reaches a host that a page or a redirect names.</summary>
public sealed class OtherHostTests
{
    private const string Refusal = "the workflow does not name other.test; list it in 'assets'";
    private const string Form = "<form id=c method=post action=//other.test/order></form>";
    private const string Click = "{ name: c, click: '#c' }";

    [Theory]
    [InlineData(Form)]
    [InlineData("<a id=c href=http://other.test/order></a>")]
    [InlineData("<base href=//other.test/><a id=c href=order></a>")]
    [InlineData("<form method=post action=/order><button id=c formaction=//other.test/order></form>")]
    public void A_click_to_an_unnamed_host_is_an_error(string html)
    {
        var target = Serve(html);
        var stats = new YamlJob($"{{ url: @/page }}, {Click}").RunOn(target);

        Assert.Equal(["GET shop.test/page"], ListRequests(target));
        Assert.Equal(1, stats.Errors);
        Assert.Equal($"cannot send 'c': click: {Refusal}", Assert.Single(stats.ErrorKinds).Kind);
    }

    [Fact]
    public void A_refused_click_is_an_error_after_parallel_steps_too()
    {
        var stats = new YamlJob($"{{ url: @/page }}, {{ url: @/a, repeat: 2, parallel: true }}, {Click}")
            .RunOn(Serve(Form));

        Assert.Equal((1, 0), (stats.Errors, stats.Dropped));
        Assert.Equal($"cannot send 'c': click: {Refusal}", Assert.Single(stats.ErrorKinds).Kind);
    }

    [Fact]
    public void A_redirect_does_not_name_the_host_of_its_page()
    {
        var target = Serve("<form id=c method=post action=/order></form>");
        var stats = new YamlJob($"{{ url: @/302, redirects: 1 }}, {Click}").RunOn(target);

        Assert.Equal(["GET shop.test/302", "GET other.test/page"], ListRequests(target));
        Assert.Equal(1, stats.Errors);
    }

    [Theory]
    [InlineData("{ url: @/page, assets: [other.test] }")]
    [InlineData("{ url: 'http://other.test/a' }, { url: @/page }")]
    public void A_click_goes_to_a_host_that_the_workflow_names(string steps)
    {
        var target = Serve(Form);
        var stats = new YamlJob($"{steps}, {Click}").RunOn(target);

        Assert.Equal(("POST other.test/order", 0), (ListRequests(target)[^1], stats.Errors));
    }

    [Fact]
    public void A_click_stays_on_a_host_that_a_value_gives_its_step()
    {
        var target = Serve("<a id=c href=/order></a>");
        const string Site = "variables: { site: { oneOf: [http://other.test] } }";
        new YamlJob("{ url: '${site}/page' }, " + Click, Site).RunOn(target);

        Assert.Equal(["GET other.test/page", "GET other.test/order"], ListRequests(target));
    }

    [Theory]
    [InlineData("{ url: @/307, body: a, redirects: 1 }", "POST")]
    [InlineData("{ url: @/302, method: PUT, body: a, redirects: 1 }", "PUT")]
    [InlineData("{ url: @/page }, { click: form, redirects: 1 }", "POST")]
    public void A_redirect_takes_no_body_to_an_unnamed_host(string steps, string method)
    {
        var target = Serve("<form method=post action=/307></form>");
        var stats = new YamlJob(steps).RunOn(target);

        Assert.DoesNotContain(ListRequests(target), request => request.Contains("other.test"));
        Assert.Equal($"redirect of a {method}: {Refusal}", Assert.Single(stats.ErrorKinds).Kind);
    }

    [Theory]
    [InlineData("url: @/302, redirects: 1")]
    [InlineData("url: @/302, redirects: 1, repeat: 1, parallel: true")]
    [InlineData("url: @/page, assets: [other.test]")]
    public void Another_host_gets_only_the_headers_without_secrets(string fields)
    {
        var target = Serve("<img src=//other.test/a>");
        new YamlJob(
            $"{{ {fields}, " + "headers: { X-Api-Key: a, X-A: '${md5(phrase)}', X-Note: b } }",
            "variables: { phrase: { value: hush, secret: true } }").RunOn(target);

        Assert.Equal(["X-Api-Key X-Note X-A", "X-Note"], target.Requests.Select(request => string.Join(
            ' ', request.Text.Split('\n', ':').Where(name => name.StartsWith("X-")))));
    }

    [Theory]
    [InlineData("http://a.test", null, "http://A.test:80", true)]
    [InlineData("http://a.test:5000", null, "https://a.test:5001", true)]
    [InlineData("https://a.test", null, "http://a.test", false)]
    [InlineData("http://a.test", null, "http://a.test:81", false)]
    [InlineData("http://192.0.2.1", "a.test", "https://a.test", false)]
    public void Secrets_follow_an_upgrade_to_https_but_no_downgrade(
        string own, string? hostHeader, string server, bool getsSecrets)
    {
        var url = new Uri(own);
        var host = Encoding.ASCII.GetBytes(hostHeader ?? Origin.HostHeader(url));

        var hop = default(Hop).Toward(server, new Destination(Origin.Of(url, hostHeader), host));

        Assert.Equal(getsSecrets, hop?.IsOwnHost);
    }

    private static List<string> ListRequests(VirtualTarget target) =>
    [
        .. from request in target.Requests
           let words = request.Line.Split(' ')
           let host = request.Text.Split("Host: ")[1].Split('\r')[0]
           select $"{words[0]} {host}{words[1]}",
    ];

    private static VirtualTarget Serve(string html) => new(request => request.Line.Split(' ')[1] switch
    {
        "/page" => new(
            $"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: {html.Length}\r\n\r\n{html}"),
        ['/', '3', ..] and var status => new(
            $"HTTP/1.1 {status[1..]} Moved\r\nLocation: //other.test/page\r\nContent-Length: 0\r\n\r\n"),
        _ => ScriptedResponse.Status(200),
    });
}
