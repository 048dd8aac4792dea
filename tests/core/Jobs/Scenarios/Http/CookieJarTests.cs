using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using CsCheck;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios.Http;

/// <summary>The cookies of one visitor, as browsers keep them.</summary>
public sealed class CookieJarTests
{
    private const string Login = "http://www.shop.test/shop/login";

    // The dates of the public test data lie around it: 1 January 2015.
    private static readonly WallTime Now = new(1_420_070_400_000);

    private readonly CookieJar _jar = new();

    // The file tests/data/parser.json of github.com/abarth/http-state.
    private static string? SuiteFile => Environment.GetEnvironmentVariable("COOKIE_SUITE");

    [Fact]
    [Slow]
    public void The_test_data_of_the_IETF_passes()
    {
        Missing.SkipWhen(SuiteFile is null, "COOKIE_SUITE is not set");
        using var suite = JsonDocument.Parse(File.ReadAllBytes(SuiteFile));
        var from = new Uri("http://home.example.org:8888/cookie-parser");

        Assert.All(suite.RootElement.EnumerateArray(), test =>
        {
            var name = test.GetProperty("test").GetString()!;
            if (name.StartsWith("DISABLED", StringComparison.Ordinal)) return;
            _jar.Clear();
            foreach (var cookie in test.GetProperty("received").EnumerateArray())
                Take(cookie.GetString()!, from.AbsoluteUri);
            var to = test.TryGetProperty("sent-to", out var url) ? url.GetString() : "/cookie-parser-result";
            var sent = test.GetProperty("sent").EnumerateArray()
                .Select(cookie => $"{cookie.GetProperty("name")}={cookie.GetProperty("value")}");
            Assert.Equal(string.Join("; ", sent), HeaderFor(new Uri(from, to).AbsoluteUri));
        });
    }

    [Theory]
    [InlineData("a=1", "http://www.shop.test:81/shop/pay", true)]
    [InlineData("a=1", "http://www.shop.test/shopping", false)]
    [InlineData("a=1", "http://a.www.shop.test/shop", false)]
    [InlineData("a=1; Path=/pay; Path=pay", "http://www.shop.test/shop?/", true)]
    [InlineData("a=1; Domain=.SHOP.test", "http://api.shop.test/shop", true)]
    [InlineData("a=1; Domain=shop.test", "http://myshop.test/shop", false)]
    [InlineData("a=1; Domain=test", Login, false)]
    [InlineData("a=1; Domain=; Max-Age=3600.0; Expires=Session; Version=1", Login, true)]
    [InlineData("a=1; Max-Age=99999999999999999999", Login, true)]
    [InlineData("a=1; Max-Age=1; Expires=Thu, 01 Jan 1970 00:00:00 GMT", Login, true)]
    [InlineData("a=1; Max-Age=0; Expires=Thu, 01 Jan 2099 00:00:00 GMT", Login, false)]
    [InlineData("a=1; Secure", "https://www.shop.test/shop", false)]
    [InlineData("a=1\r2", Login, false)]
    public void A_cookie_goes_where_it_belongs(string cookie, string url, bool isSent)
    {
        Take(cookie);

        Assert.Equal(isSent ? "a=1" : "", HeaderFor(url));
    }

    [Theory]
    [InlineData("https://shop.test/", true)]
    [InlineData("http://localhost:8080/", true)]
    [InlineData("http://shop.localhost/", true)]
    [InlineData("http://127.0.0.2:8080/", true)]
    [InlineData("http://[::1]:8080/", true)]
    [InlineData("http://127.shop.test/", false)]
    public void A_secure_cookie_needs_TLS_or_loopback(string url, bool isSent)
    {
        Take("a=1; Secure", url);

        Assert.Equal(isSent ? "a=1" : "", HeaderFor(url));
    }

    [Fact]
    public void A_response_without_TLS_cannot_replace_a_secure_cookie()
    {
        Take("a=1; Secure", "https://shop.test/");
        Take("a=2", "http://shop.test/");

        Assert.Equal(("a=1", ""), (HeaderFor("https://shop.test/"), HeaderFor("http://shop.test/")));
    }

    [Fact]
    public void Longer_paths_come_first_and_a_replaced_cookie_keeps_its_place()
    {
        foreach (var cookie in (string[])["a=1; Path=/", "b=1", "c=1", "d=1", "b=2", "c=; Max-Age=0", "c=2"])
            Take(cookie);

        Assert.Equal("b=2; d=1; c=2; a=1", HeaderFor(Login));
    }

    [Fact]
    public void A_cookie_ends_with_its_age()
    {
        Take("a=1; Max-Age=2");

        _jar.BeginStep(Now + Duration.FromMilliseconds(1999));
        Assert.Equal("a=1", HeaderFor(Login));
        _jar.BeginStep(Now + Duration.FromMilliseconds(2000));
        Assert.Equal("", HeaderFor(Login));
    }

    [Fact]
    public void The_cookies_of_the_job_win_until_a_redirect_of_the_step_changes_them()
    {
        Take("a=1");
        Take("c=1");
        _jar.BeginStep(Now);
        Assert.Equal("a=0;b=0; c=1", HeaderFor(Login, own: "a=0;b=0"));

        Take("a=2");
        Take("b=; Max-Age=0");
        Assert.Equal("a=2; c=1", HeaderFor(Login, own: "a=0;b=0"));
    }

    [Theory]
    [InlineData("", "0", null)]
    [InlineData("a=1|a=2", "2", "2")]
    [InlineData("a=1|a=gone; Max-Age=0", null, null)]
    [InlineData("a=1|a=; Path=/old; Max-Age=0", "1", "1")]
    [InlineData("a=1|a=2; Path=/other", "1", "1")]
    [InlineData("a=1; Domain=other.test", "1", "1")]
    public void A_step_finds_the_cookie_that_the_visitor_has(string cookies, string? value, string? ofStep)
    {
        Take("a=0");
        _jar.BeginStep(Now);
        foreach (var cookie in cookies.Split('|')) Take(cookie);

        var response =
            new ResponseView(200, default, default, default) { Cookies = _jar, Site = SiteOf(Login) };

        Assert.Equal((value, ofStep), (response.Cookie("a"), response.Cookie("a", isOfStep: true)));
    }

    [Fact]
    public void A_full_jar_drops_the_cookies_that_were_set_longest_ago()
    {
        for (var host = 0; host < 6; host++)
            for (var i = 0; i < 200; i++) Take($"c{i}=1", $"http://h{host}.test/");

        Assert.Equal("", HeaderFor("http://h0.test/"));
        Assert.Equal(
            Enumerable.Range(200 - CookieJar.OfDomainMax, CookieJar.OfDomainMax).Select(i => $"c{i}=1"),
            HeaderFor("http://h1.test/").Split("; "));
    }

    [Theory]
    [InlineData("R")]
    [InlineData("dddd, dd-MMM-yy HH:mm:ss 'GMT'")]
    [InlineData("ddd MMM d H:m:s yyyy")]
    public void Dates_are_read_in_the_forms_that_servers_write(string form) =>
        Gen.Long[0, 3_000_000_000].Sample(seconds =>
        {
            var text = DateTimeOffset.FromUnixTimeSeconds(seconds)
                .ToString(form, CultureInfo.InvariantCulture);
            Assert.Equal(new WallTime(seconds * 1000), CookieDate.Read(Encoding.ASCII.GetBytes(text)));
        });

    [Theory]
    [InlineData("29 Feb 2100 00:00:00")]
    [InlineData("32 Dec 2030 00:00:00")]
    [InlineData("1 Jan 2030 24:00:00")]
    [InlineData("1 Jan 1600 00:00:00")]
    [InlineData("1 Jan 2030")]
    public void What_is_no_date_is_not_read(string text) =>
        Assert.Null(CookieDate.Read(Encoding.ASCII.GetBytes(text)));

    private static CookieSite SiteOf(string url)
    {
        var uri = new Uri(url);
        return new(
            uri.Scheme == "https", Encoding.ASCII.GetBytes(uri.Authority),
            Encoding.ASCII.GetBytes(uri.PathAndQuery));
    }

    private void Take(string cookie, string url = Login) =>
        _jar.Take(Encoding.UTF8.GetBytes($"Set-Cookie: {cookie}\n"), SiteOf(url), Now);

    private string HeaderFor(string url, string own = "")
    {
        var header = new ArrayBufferWriter<byte>();
        _jar.Write(header, SiteOf(url), Encoding.UTF8.GetBytes(own));
        return Encoding.UTF8.GetString(header.WrittenSpan);
    }
}
