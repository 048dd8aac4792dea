using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class TrafficTests
{
    [Fact]
    public async Task The_phases_of_each_step_add_up_to_its_latency_and_agree_with_the_target()
    {
        var delay = TimeSpan.FromMilliseconds(60);
        using var certificate = TlsTests.NewCertificate();
        using var target = new ScriptedTarget(
            request => request.Number == 1
                ? ScriptedResponse.Ok with { Delay = delay }
                : ScriptedResponse.Status(404, ""),
            certificate: certificate);
        var stats = await OneIteration.OfAsync($$"""
            { "http": { "tls": { "unchecked": true } },
              "steps": [{ "name": "a", "url": "{{target.Url}}" }, { "name": "b", "url": "{{target.Url}}" }] }
            """);
        var (first, second, all) = (stats.Steps[0].Traffic!, stats.Steps[1].Traffic!, stats.Traffic!);

        Assert.Equal(PhaseNames.All[..5], first.Phases.Select(one => one.Phase));
        Assert.Equal([Phase.Waiting, Phase.Receiving], second.Phases.Select(one => one.Phase));
        Assert.All(stats.Steps, step => Assert.Equal(
            step.Latency.Max.Nanoseconds, step.Traffic!.Phases.Sum(one => one.Lengths.Max.Nanoseconds)));
        Assert.True(first.Of(Phase.Waiting).Min > Duration.FromMilliseconds(50));
        Assert.Equal([new StatusCount(200, 1), new StatusCount(404, 1)], all.Statuses);
        Assert.Equal(target.Connections, all.Connections);
        Assert.Equal(target.Requests.Sum(request => request.Text.Length), all.BytesSent);
    }

    [Fact]
    public async Task A_setup_step_is_in_no_number_of_the_load()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Status(401, "no"));
        var stats = await OneIteration.OfAsync($$"""
            { "setup": [{ "name": "a", "url": "{{target.Url}}" }],
              "steps": [{ "name": "b", "url": "{{target.Url}}" }] }
            """);
        var setup = Assert.Single(stats.Apart);

        Assert.Equal((0, 0, 0, 0), (stats.Requests, stats.Errors, stats.BytesReceived, stats.Timed));
        Assert.Equal(0, stats.Timeline.Intervals.Sum(interval => interval.Requests));
        Assert.Empty(stats.Traffic!.Statuses);
        Assert.Equal((StepRole.Setup, 1), (setup.Role, setup.Steps[0].Errors));
        Assert.Equal([new ErrorCount("status 401", 1)], setup.ErrorKinds);
    }

    [Fact]
    public void A_request_that_times_out_counts_in_the_phase_that_it_was_in()
    {
        var timing = new RequestTiming();
        timing.Begin(100);
        timing.Linked(new LinkTimes(IsTls: true, Resolved: 101, Connected: 111));
        timing.Failed(611);

        Assert.Equal(
            [(Phase.Lookup, 1), (Phase.Connecting, 10), (Phase.Tls, 500)],
            timing.Phases().Select(one => (one.Phase, one.Length.Nanoseconds)));
    }
}
