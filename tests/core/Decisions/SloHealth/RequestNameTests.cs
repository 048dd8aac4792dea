using Hyperscale.Det.Decisions.SloHealth;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

public sealed class RequestNameTests
{
    [Theory]
    [InlineData("GET", "https://Shop.test/Pay?id=1", "GET https://shop.test:443/Pay")]
    [InlineData("POST", "http://shop.test", "POST http://shop.test:80/")]
    [InlineData("GET", "http://shop.test?id=/7", "GET http://shop.test:80/")]
    [InlineData("GET", "HTTP://shop.test:8080/a/b", "GET http://shop.test:8080/a/b")]
    [InlineData("GET", "http://[::1]/a", "GET http://[::1]:80/a")]
    [InlineData("GET", "http://[::1]:81/a", "GET http://[::1]:81/a")]
    public void A_request_is_its_method_and_url_with_the_port_and_without_the_query(
        string method, string url, string name) => Assert.Equal(name, RequestName.Of(method, url));

    [Theory]
    [InlineData("GET https://shop.test:443/pay", "https://shop.test:443")]
    [InlineData("GET http://[::1]:80/", "http://[::1]:80")]
    [InlineData("nonsense", "nonsense")]
    public void The_target_of_a_request_is_scheme_host_and_port(string request, string target) =>
        Assert.Equal(target, RequestName.TargetOf(request));

    [Fact]
    public void Long_urls_that_differ_at_their_end_have_names_that_differ()
    {
        var url = "http://shop.test/" + new string('x', 8000);
        var (one, other) = (RequestName.Of("GET", url + "1"), RequestName.Of("GET", url + "2"));

        Assert.Equal(RequestName.LengthMax, one.Length);
        Assert.NotEqual(one, other);
        Assert.Equal("http://shop.test:80", RequestName.TargetOf(one));
    }
}
