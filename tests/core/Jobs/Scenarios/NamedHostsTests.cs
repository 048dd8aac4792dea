using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

public sealed class NamedHostsTests
{
    private const string Job = """
        { "name": "j", "variables": { "zone": "eu", "api": "https://${zone}.api.test" },
          "workflows": [{ "name": "w", "kind": "http", "vus": 1, "duration": "1s",
            "setup": [{ "url": "http://Login.test:80/" }],
            "steps": [
              { "url": "${TARGET}/${vu}?back=http://query.test/", "assets": ["cdn.test", "pay.test:8443"] },
              { "url": "${api}/a" },
              { "webSocket": { "url": "wss://chat.test/" } }] }] }
        """;

    [Theory]
    [InlineData("http://127.0.0.1:8080", true)]
    [InlineData("https://login.test", true)]
    [InlineData("https://eu.api.test", true)]
    [InlineData("https://chat.test", true)]
    [InlineData("https://cdn.test", true)]
    [InlineData("https://pay.test:8443", true)]
    [InlineData("https://pay.test", false)]
    [InlineData("http://127.0.0.1:8081", false)]
    [InlineData("http://query.test", false)]
    [InlineData("http://cdn.test@other.test", false)]
    public void A_redirect_takes_a_body_only_to_a_named_host(string url, bool isAllowed) =>
        Assert.Equal(isAllowed, ReadHosts().AllowsRedirect("POST", hasBody: true, Parse(url)));

    [Theory]
    [InlineData("GET", false, true)]
    [InlineData("HEAD", false, true)]
    [InlineData("GET", true, false)]
    [InlineData("DELETE", false, false)]
    public void Only_a_request_that_changes_nothing_follows_to_any_host(
        string method, bool hasBody, bool isAllowed) =>
        Assert.Equal(isAllowed, ReadHosts().AllowsRedirect(method, hasBody, Parse("http://other.test")));

    [Theory]
    [InlineData("http://a.test", "https://a.test", true)]
    [InlineData("http://a.test:5000", "https://a.test:5001", true)]
    [InlineData("https://a.test", "http://a.test", false)]
    [InlineData("http://a.test", "http://a.test:81", false)]
    [InlineData("https://a.test", "https://a.test:444", false)]
    [InlineData("http://a.test", "https://www.a.test", false)]
    public void An_upgrade_adds_TLS_and_keeps_the_name(string from, string to, bool isUpgrade) =>
        Assert.Equal(isUpgrade, Parse(to).IsUpgradeOf(Parse(from)));

    private static NamedHosts ReadHosts() =>
        new ScenarioProgram(TestJob.ReadValid(Job).Workflows[0].Scenario!).Hosts;

    private static PageUrl Parse(string url) => new PageUrl(IsTls: false, "", "/").Resolve(url)!;
}
