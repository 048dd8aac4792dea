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
        _bench.Pass(Duration.FromSeconds(15), isAnswered: true);
        _bench.Exit(Attempt(), 137);

        Assert.True(_bench.Sent.OfType<Message.AttemptFinished>().First().Outcome.IsJudged);
    }
}
