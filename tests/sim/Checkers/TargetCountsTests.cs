using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Sim.Checkers;

namespace Hyperscale.Det.Tests.Sim.Checkers;

/// <summary>What a result says is compared with what the target counted.</summary>
public sealed class TargetCountsTests
{
    [Fact]
    public void A_result_that_has_what_the_target_counted_is_fine()
    {
        var (bench, told) = WithOneAttempt();

        Answer(bench, CheckerBench.Completed(told));

        Assert.True(told.Requests > 0);
    }

    [Fact]
    public void Requests_that_are_missing_though_no_attempt_was_lost_are_noticed()
    {
        var (bench, told) = WithOneAttempt();
        var half = Part(told);

        Assert.Contains(
            "no attempt was lost", bench.Breaks(() => Answer(bench, CheckerBench.Completed(half))),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Requests_that_never_reached_the_target_are_noticed()
    {
        var (bench, told) = WithOneAttempt();
        var twice = AttemptStats.Sum([told, told]);

        Assert.Contains("the target counted", bench.Breaks(() =>
            Answer(bench, CheckerBench.Completed(twice))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_request_that_was_neither_answered_nor_left_without_an_answer_is_noticed()
    {
        var (bench, told) = WithOneAttempt();
        var untimed = told with { Succeeded = LatencyHistogram.Empty };

        Assert.Contains("0 with a latency, 0 without an answer", bench.Breaks(() =>
            Answer(bench, CheckerBench.Completed(untimed))), StringComparison.Ordinal);
    }

    [Fact]
    public void What_a_lost_worker_did_after_its_last_report_may_be_missing_if_the_result_says_so()
    {
        var (bench, told) = WithOneAttempt();

        Answer(bench, Lost(Part(told)));
    }

    [Fact]
    public void Requests_of_a_lost_attempt_that_are_missing_without_a_word_are_noticed()
    {
        var (bench, told) = WithOneAttempt();
        // An earlier attempt was lost, and nothing of it is in the result.
        var result = new WorkflowResult(0, 1, CheckerBench.Worker, CheckerBench.Completed(Part(told)))
        {
            Earlier = [new EarlierAttempt(1, CheckerBench.Worker, AttemptState.Lost, "", AttemptStats.None)],
        };

        var message = bench.Breaks(() => Answer(bench, result));

        Assert.Contains("does not say so", message, StringComparison.Ordinal);
    }

    private static (CheckerBench Bench, AttemptStats Told) WithOneAttempt()
    {
        var bench = new CheckerBench(new TargetCounts());
        bench.Nodes.Answer<Hyperscale.Det.Nodes.NodeInput.Started>(
            CheckerBench.Worker, CheckerBench.Start());
        bench.Run(seconds: 5);
        return (bench, bench.World.Processes.Of(CheckerBench.Attempt)[0].Told!);
    }

    /// <summary>As if it had ended after its first request.</summary>
    private static AttemptStats Part(AttemptStats told) => AttemptStats.None with
    {
        Requests = 1,
        Succeeded = LatencyHistogram.From([(150, 1)]),
        Ran = told.Ran,
    };

    private static AttemptOutcome Lost(AttemptStats stats) =>
        new(AttemptState.Lost, "no heartbeat", null, stats, default);

    private static void Answer(CheckerBench bench, AttemptOutcome outcome) =>
        Answer(bench, new WorkflowResult(0, 1, CheckerBench.Worker, outcome));

    private static void Answer(CheckerBench bench, WorkflowResult result) =>
        bench.Answer(new ClientResponse.Status(CheckerBench.Status(
            JobState.Completed, "because", new SlotStatus(
                0, "dc-a", SlotPhase.Reported, "", new SlotOutcome(SlotState.Completed, "", [result]), []))));
}
