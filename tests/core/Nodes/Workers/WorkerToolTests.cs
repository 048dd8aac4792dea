using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Workers;

/// <summary>A load that a tool has made is not repeated.</summary>
public sealed class WorkerToolTests
{
    private readonly WorkerBench _bench = new();

    [Fact]
    public void A_command_that_is_not_allowed_fails_without_a_process()
    {
        var command = Workflow() with { Exec = new ExecSpec(["sh"]), IsFromSharedGate = true };

        _bench.Start(Attempt(), command);

        var outcome = _bench.Sent.OfType<Message.AttemptFinished>().First().Outcome;
        Assert.Equal((AttemptState.Failed, true), (outcome.State, outcome.IsUntouched));
        Assert.StartsWith("this worker runs no commands", outcome.Reason, StringComparison.Ordinal);
        Assert.Empty(_bench.Workloads);
        Assert.Equal(0, _bench.Node.CoresUsed);
    }

    [Theory]
    [InlineData(99, "exit code 99: a threshold of the script was crossed", true)]
    [InlineData(107, "exit code 107; its load is not repeated", true)]
    [InlineData(137, "exit code 137", false)]
    public void A_tool_that_has_made_its_load_is_not_tried_again(int exitCode, string reason, bool isJudged)
    {
        _bench.Start(Attempt(), Workflow() with { Tool = new ToolSpec(LoadTool.K6, "visit.js", null, []) });
        _bench.Exit(Attempt(), exitCode);

        var outcome = _bench.Sent.OfType<Message.AttemptFinished>().First().Outcome;
        Assert.Equal((reason, isJudged), (outcome.Reason, outcome.IsJudged));
    }

    [Theory]
    [InlineData(1, 1, false)]
    [InlineData(0, 1, true)]
    [InlineData(137, 10, true)]
    public void A_tool_without_requests_is_tried_again_if_it_failed_early(
        int exitCode, int seconds, bool isJudged)
    {
        _bench.Start(Attempt(), Workflow() with { Tool = new ToolSpec(LoadTool.Wrk, null, "http://t", []) });
        _bench.When(new NodeInput.WorkloadExited(
            Attempt(), exitCode, AttemptStats.None with { Ran = Duration.FromSeconds(seconds) }, default,
            "bad"));

        Assert.Equal(isJudged, _bench.Sent.OfType<Message.AttemptFinished>().First().Outcome.IsJudged);
    }

    [Fact]
    public void A_tool_that_stops_too_slowly_is_not_tried_again()
    {
        _bench.Start(Attempt(), Workflow() with { Tool = new ToolSpec(LoadTool.K6, "visit.js", null, []) });
        // Its duration and timeout, and its graceful stop.
        _bench.Pass(Duration.FromSeconds(15 + 35), isAnswered: true);
        _bench.Exit(Attempt(), 137);

        Assert.True(_bench.Sent.OfType<Message.AttemptFinished>().First().Outcome.IsJudged);
    }

    [Theory]
    [InlineData(LoadTool.K6, "--verbose", 35)]
    [InlineData(LoadTool.Locust, "--stop-timeout=90", 90)]
    [InlineData(LoadTool.Locust, "--stop-timeout=2m", 120)]
    [InlineData(LoadTool.Locust, "--stop-timeout=soon", 0)]
    [InlineData(LoadTool.Wrk, "-s5", 0)]
    public void The_timeout_begins_after_the_graceful_stop(LoadTool tool, string argument, int seconds)
    {
        var workflow = Workflow() with { Tool = new ToolSpec(tool, "script", null, [argument]) };

        Assert.Equal(workflow.Timeout + Duration.FromSeconds(seconds), workflow.Overtime);
    }
}
