using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Cli.JobFiles.Import;
using Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;
using Hyperscale.Det.Tests.Shell.Load.Generator.Steps;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Import;

/// <summary>A visit is recorded while the site has one value, and replayed when it has another.</summary>
public sealed class HarValuesTests
{
    private const string Html = "text/html";
    private const string Json = "application/json";
    private const string Form = "application/x-www-form-urlencoded";

    // # stands for a token, and ~ for a small number.
    [Theory]
    [InlineData("GET", Html, "<form><input type=hidden name=n value=~></form>", "/save", Form, "n=~&text=hi")]
    [InlineData(
        "GET", Html, "<input type=hidden name=n value=x><form id=f><input type=hidden name=n value=~>", "/s",
        Form, "n=~&a=(")]
    [InlineData("GET", Html, "<meta name=csrf content=#>", "/save?t=#", "", "")]
    [InlineData("GET", Html, "<script>a = { user: 12, key: '#' }</script>", "/save", Json, """{"key":"#"}""")]
    [InlineData("POST", Json, """{"item":{"id":~}}""", "/items/~", Json, """{"itemId":~}""")]
    [InlineData("POST", Json, """{"next":"/issues/~"}""", "/issues/~/comments", "", "")]
    [InlineData("POST", Json, """{"next":"/issues/~"}""", "/go", Form, "to=%2Fissues%2F~")]
    [InlineData("POST", "Location: /orders?id=~", "", "/orders?id=~&page=1", "", "")]
    [InlineData("GET", "Set-Cookie: XSRF=#%3D", "", "/save", Form, "t=#%3D")]
    public void A_value_from_a_response_is_fresh_in_the_replay(
        string method, string type, string response, string target, string sentType, string sent)
    {
        var job = Convert(
            Entry(method, "/first", "", "", type, Old(response)),
                Entry("POST", Old(target), sentType, Old(sent), "", ""));
        var (status, header) = HeadOf(New(type));
        var site = new VirtualTarget(request => request.Number > 1 ? ScriptedResponse.Ok : new(
            $"HTTP/1.1 {status} X\r\n{header}\r\nContent-Length: {New(response).Length}\r\n\r\n"
            + New(response)));

        var stats = site.RunJob(Once(job));

        Assert.Equal((2, 0), (stats.Requests, stats.Errors));
        Assert.Equal($"POST {New(target)} HTTP/1.1", site.Requests[1].Line);
        Assert.Equal(New(sent), site.Requests[1].Text.Split("\r\n\r\n")[1]);
    }

    [Fact]
    public void What_the_user_has_typed_or_chosen_stays()
    {
        var job = Convert(
            Entry("POST", "/login", Form, "name=anna2024x", Html, "<html>Hello anna2024x <a href=/items/7>"),
            Entry("GET", "/items/7?page=1&by=anna2024x", "", "", Json, """{"id":1}"""),
            Entry("GET", "/api/v1?page=1", "", "", "", ""));

        Assert.DoesNotContain("extract", ConvertedJobs.StepsOf(job).ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_token_without_a_source_gets_a_note() => Assert.Contains(
        "sends the recorded value of csrf", Convert(Entry("POST", "/", Form, Old("csrf=#"), "", "")).Notes[0],
        StringComparison.Ordinal);

    [Fact]
    public void Static_files_are_assets_of_their_page_also_if_it_does_not_name_them()
    {
        var job = Convert(
        [
            Entry("GET", "/", "", "", Html, "<img src=a.png>"),
                Entry("GET", "/a.png", "", "", "image/png", ""),
            .. Enumerable.Range(0, 150).Select(i => Entry("GET", $"/{i}.woff", "", "", "font/woff", "")),
        ]);

        var site = new VirtualTarget(_ => ScriptedResponse.Ok);
        var stats = site.RunJob(Once(job));

        Assert.Equal(150, Assert.Single(ConvertedJobs.StepsOf(job))!["moreAssets"]!.AsArray().Count);
        Assert.Equal((1, 151), (stats.Requests, site.Requests.Count));
    }

    private static string Old(string text) => Filled(text, "5f0c2d9e7b1a", "17");

    [Fact]
    public void A_request_that_got_a_whole_response_does_not_ask_whether_it_has_changed()
    {
        var headers = new[] { new { name = "If-None-Match", value = "\"1\"" } };
        var job = Convert(new
        {
            request = new { method = "GET", url = "http://shop.test/api", headers },
            response = new { status = 200 },
        });

        Assert.DoesNotContain("If-None-Match", job.ToJson("x").ToJsonString(), StringComparison.Ordinal);
    }

    private static string New(string text) => Filled(text, "a91b77c04e2d", "42");

    private static string Filled(string text, string token, string number) =>
        text.Replace("#", token, StringComparison.Ordinal).Replace("~", number, StringComparison.Ordinal);

    private static (int Status, string Header) HeadOf(string type) => (
        type.StartsWith("Location", StringComparison.Ordinal) ? 303 : 200,
        type.Contains(": ", StringComparison.Ordinal) ? type : $"Content-Type: {type}");

    private static JsonObject Once(ConvertedJob job)
    {
        var json = job.ToJson("x");
        json["workflows"]![0]!["iterations"] = 1;
        return json;
    }

    /// <param name="type">Of the response, or a whole header.</param>
    private static object Entry(
        string method, string target, string sentType, string sent, string type, string text)
    {
        var (status, header) = HeadOf(Old(type));
        var headers = new[] { new { name = header.Split(": ")[0], value = header.Split(": ")[1] } };
        var postData = new { mimeType = sentType, text = sent };
        return new
        {
            request = new { method, url = $"http://shop.test{target}", postData },
            response = new { status, headers, content = new { mimeType = type, text } },
        };
    }

    private static ConvertedJob Convert(params object[] entries)
    {
        var job = ConvertedJobs.New();
        Assert.True(HarFile.TryConvert(
            JsonSerializer.SerializeToElement(new { log = new { entries } }), new([], false), job));
        ConvertedJobs.AssertValid(job);
        return job;
    }
}
