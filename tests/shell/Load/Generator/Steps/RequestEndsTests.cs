using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Network;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

/// <summary>Which metrics count a request, for each way in which it can end. The manual's page about
/// results has the same table.</summary>
public sealed class RequestEndsTests
{
    private const string Head = "HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n";
    private const string Events =
        "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nContent-Length: 99\r\n\r\n";

    private const string Check = "'check': { 'fine': { 'status': 200 } }";

    private static readonly Dictionary<string, ScriptedResponse> Responses = new()
    {
        ["expected"] = ScriptedResponse.Ok,
        ["unexpected"] = ScriptedResponse.Status(500),
        ["silent"] = new(""),
        ["stalls"] = new($"{Head}abc"),
        ["closes"] = ScriptedResponse.None,
        ["breaks off"] = new($"{Head}abc") { ClosesAfter = TimeSpan.Zero },
        ["no event"] = new(Events),
        ["one event"] = new($"{Events}data: a\n\n"),
    };

    [Theory]
    [InlineData("expected", "errors 0, latencies 1, checks 1/1, status 200, bytes 2, waiting 1")]
    [InlineData("unexpected", "errors 1, latencies 1, checks 0/1, status 500, bytes 2, waiting 1")]
    [InlineData("silent", "errors 1, latencies 1, checks 0/1, status , bytes 0, waiting 1")]
    [InlineData("stalls", "errors 1, latencies 1, checks 0/1, status 200, bytes 3, waiting 1")]
    [InlineData("closes", "errors 1, latencies 1, checks 0/1, status , bytes 0, waiting 1")]
    [InlineData("breaks off", "errors 1, latencies 1, checks 0/1, status 200, bytes 3, waiting 1")]
    public void A_request_counts_in_each_metric_however_it_ends(string end, string counted)
    {
        var target = new VirtualTarget(_ => Responses[end]);

        var stats = Run(Check, target);

        Assert.Equal(counted, Counted(stats));
        var step = Assert.Single(stats.Steps);
        Assert.Equal(
            (1, stats.Errors, stats.BytesReceived), (step.Requests, step.Errors, step.BytesReceived));
        Assert.Equal((1, 1), (step.Latency.Count, stats.Timeline.Intervals.Sum(one => one.Latency.Count)));
    }

    [Fact]
    public void A_request_without_a_connection_fails_its_checks_and_has_no_latency()
    {
        var target = new VirtualTarget(
            _ => ScriptedResponse.Ok,
            new LoadFault(LoadFaultKind.Refuse, Duration.Zero, Duration.FromSeconds(9)));

        var stats = Run(Check, target);

        Assert.Equal("errors 1, latencies 0, checks 0/1, status , bytes 0, waiting 0", Counted(stats));
    }

    [Theory]
    [InlineData("no event", Phase.FirstEvent)]
    [InlineData("one event", Phase.BetweenEvents)]
    public void A_stream_that_stalls_counts_its_last_wait(string end, Phase phase)
    {
        var target = new VirtualTarget(_ => Responses[end]);

        var stats = Run("'stream': true", target);

        Assert.Equal((1, 1), (stats.Errors, stats.Traffic!.Of(phase).Count));
    }

    private static string Counted(AttemptStats stats) =>
        $"errors {stats.Errors}, latencies {stats.Timed}, "
        + $"checks {stats.Checks[0].Passed}/{stats.Checks[0].Passed + stats.Checks[0].Failed}, "
        + $"status {stats.Traffic!.Statuses.SingleOrDefault()?.Status}, bytes {stats.BytesReceived}, "
        + $"waiting {stats.Traffic.Of(Phase.Waiting).Count}";

    private static AttemptStats Run(string fields, VirtualTarget target) => target.RunJob(
        JsonSerializer.Deserialize<JsonElement>($$"""
            { 'name': 'job', 'workflows': [{ 'name': 'main', 'kind': 'http', 'vus': 1, 'iterations': 1,
              'steps': [{ 'url': '${TARGET}/', 'timeout': 1, {{fields}} }] }] }
            """.Replace('\'', '"')));
}
