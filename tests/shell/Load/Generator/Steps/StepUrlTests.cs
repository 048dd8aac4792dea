using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Steps;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

public sealed class StepUrlTests
{
    [Theory]
    [InlineData("https://front.test/", "anna.test ben.test")]
    [InlineData("http://front.test/", "front.test front.test")]
    public void A_host_from_a_value_needs_its_own_connection_only_with_tls(string written, string names)
    {
        var host = new SlotText([new(null, 0, IsValue: true), new(".test:8443", -1, IsValue: false)]);
        var url = new StepUrl(SlotText.Of(written), host, isWebSocket: false);

        Assert.Equal(names, $"{NameFor("anna")} {NameFor("ben")}");

        string? NameFor(string tenant) => url.WriteTo(new ByteBuffer(), [tenant], out _)?.Origin.ServerName;
    }
}
