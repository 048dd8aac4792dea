using System.Text;
using Hyperscale.Det.Shell.Load.Generator.Steps;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class RequestBytesTests
{
    [Theory]
    [InlineData("http://h", "/")]
    [InlineData("http://h?a=b", "/?a=b")]
    [InlineData("http://h/%7Eme/%2e%2e/a%2Fb?q=%41%20b", "/%7Eme/%2e%2e/a%2Fb?q=%41%20b")]
    [InlineData("http://h/a/../b/./c//d/?x=//&&", "/a/../b/./c//d/?x=//&&")]
    [InlineData("http://h/a;b=(c)!*'~,[d]:@$+", "/a;b=(c)!*'~,[d]:@$+")]
    [InlineData("http://h/a#part", "/a")]
    [InlineData("http://h/ä b?c=<€>", "/%C3%A4%20b?c=%3C%E2%82%AC%3E")]
    [InlineData("http://h#part", "/")]
    [InlineData("http://h/${vu}", "/$%7Bvu%7D")]
    [InlineData("http://h/100%", "/100%")]
    public void Path_and_query_leave_as_they_were_written(string url, string target) =>
        Assert.Equal($"GET {target} HTTP/1.1\r\nHost: h\r\n\r\n", Request(url));

    [Theory]
    [InlineData("http://h:80/", "h", 80, "h")]
    [InlineData("https://h/", "h", 443, "h")]
    [InlineData("http://h:8080/", "h:8080", 8080, "h")]
    [InlineData("http://[::1]:8080/", "[::1]:8080", 8080, "::1")]
    [InlineData("http://bücher.example/", "xn--bcher-kva.example", 80, "xn--bcher-kva.example")]
    [InlineData("http://me:secret@h/", "h", 80, "h")]
    public void Host_comes_from_the_URL(string url, string header, int port, string host)
    {
        Assert.Equal($"GET / HTTP/1.1\r\nHost: {header}\r\n\r\n", Request(url));
        var target = Target(url, "GET", null);
        Assert.Equal((host, port), (target.To.Origin.Host, target.To.Origin.Port));
    }

    [Fact]
    public void Headers_keep_their_order_and_letter_case_and_cookies_come_last()
    {
        Assert.Equal(
            "GET / HTTP/1.1\r\nx-B: 1\r\nhOST: other:1\r\nX-a:  two \r\nCookie: a=b;c\r\n\r\n",
            Request(
                "http://h/", "GET", null, "x-B", "1", "Cookie", "a=b;c", "hOST", "other:1", "X-a", " two "));
    }

    [Theory]
    [InlineData("GET", null, "")]
    [InlineData("DELETE", null, "")]
    [InlineData("POST", null, "Content-Length: 0\r\n")]
    [InlineData("PUT", null, "Content-Length: 0\r\n")]
    [InlineData("PATCH", null, "Content-Length: 0\r\n")]
    [InlineData("GET", "", "Content-Length: 0\r\n")]
    [InlineData("POST", "ä", "Content-Length: 2\r\n")]
    public void Content_length_follows_from_the_body(string method, string? body, string header) =>
        Assert.Equal(
            $"{method} / HTTP/1.1\r\nHost: h\r\n{header}\r\n{body}", Request("http://h/", method, body));

    [Theory]
    [InlineData("GET", "A", "a\r\nB: c")]
    [InlineData("GET", "A:", "a")]
    [InlineData("GET /", "A", "a")]
    public void Nothing_can_break_out_of_its_line(string method, string name, string value)
    {
        var config = Loads.Config("http://h/", 100, vus: 1) with { Method = method, Headers = [name, value] };
        Assert.StartsWith(
            "not a valid request", PlainRequest.FaultOf(((HttpLoadConfig)config).Workflow.Http!));
    }

    private static string Request(
        string url, string method = "GET", string? body = null, params string[] headers) =>
        Encoding.UTF8.GetString(Target(url, method, body, headers).Bytes.Own.Span);

    private static FixedRequest Target(string url, string method, string? body, params string[] headers)
    {
        HttpLoadConfig config =
            Loads.Config(url, 100, 1) with { Method = method, Body = body, Headers = headers };
        return StepRequests.Of(config.ToLoad(config.ToScenario()), _ => [])[0].Fixed!;
    }
}
