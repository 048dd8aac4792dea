using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Load.Generator.Http;
using Hyperscale.Det.Tests.Shell.Load.Generator.Http2;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Connections;

public sealed class FailedRequestTests
{
    [Fact]
    public void A_request_without_a_response_counts_with_the_time_that_it_waited()
    {
        var target = new VirtualTarget(
            _ => ScriptedResponse.None with { Delay = TimeSpan.FromMilliseconds(60) });

        var stats = target.Run(Loads.Counted(target.Url, 1, vus: 1));

        Assert.Equal("no answer 1", Loads.Errors(stats));
        Assert.Equal(62, stats.Traffic!.Of(Phase.Waiting).Min.Milliseconds);
        Assert.Empty(stats.Traffic.Statuses);
    }

    [Theory]
    [InlineData("1.1")]
    [InlineData("2")]
    public async Task A_response_that_breaks_off_counts_with_its_status(string version)
    {
        using var older = new ScriptedTarget(_ =>
            new("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok") { ClosesAfter = TimeSpan.Zero });
        using var newer = new FrameTarget(
            stream => ([.. Frames.Head(stream), .. Frames.Data(stream, 2)], true));
        var url = version == "2" ? newer.Start() : older.Url;

        var stats = await OneIteration.OfAsync(
            $$"""{ "http": { "version": "{{version}}" }, "steps": [{ "url": "{{url}}" }] }""");

        Assert.Equal(1, stats.Errors);
        Assert.Equal([new StatusCount(200, 1)], stats.Traffic!.Statuses);
        Assert.Contains(Phase.Receiving, stats.Traffic.Phases.Select(one => one.Phase));
    }
}
