using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

public sealed class ProxyReaderTests
{
    [Theory]
    [InlineData("http://p:3128", "p", null)]
    [InlineData("HTTP://[::1]:3128/", "::1", null)]
    [InlineData("http://anna@p:3128", "p", "anna:")]
    [InlineData("http://anna:a%40b@p:3128", "p", "anna:a@b")]
    [InlineData("http://anna:${password}@${host}:3128", "p", "anna:a@b/%41")]
    [InlineData("${whole}", "p", "anna:A")]
    public void A_proxy_has_a_host_a_port_and_perhaps_a_login(string url, string host, string? login)
    {
        var scenario = TestJob.ReadValid(Job(url)).Workflows[0].Scenario!;
        var stored = ScenarioText.Read(ScenarioText.Of(scenario), out _)!;

        Assert.Equal(new HttpProxy(host, 3128, login), ProxyReader.Of(stored, out _));
    }

    [Theory]
    [InlineData("http://anna:hunter2@p", "must be like")]
    [InlineData("https://anna:hunter2@p:1", "must be like")]
    [InlineData("http://anna:hunter2@p:1/path", "must be like")]
    [InlineData("http://anna:hunter2@:1", "must be like")]
    [InlineData("http://anna:hunter2@p:0", "must be like")]
    [InlineData("http://anna:hunter2@p:${vu}", "only constants and secrets")]
    public void A_wrong_proxy_is_refused_without_its_password(string url, string fault)
    {
        var faults = TestJob.FaultsOf(Job(url));

        Assert.Contains(fault, Assert.Single(faults).Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", faults[0].Message, StringComparison.Ordinal);
    }

    private static string Job(string proxy) => $$"""
        { "name": "j", "variables": { "password": "a@b/%41", "host": "p", "whole": "http://anna:%41@p:3128" },
          "workflows": [{ "name": "w", "kind": "http", "vus": 1, "duration": "1s",
            "http": { "url": "http://h/", "proxy": "{{proxy}}" } }] }
        """;
}
