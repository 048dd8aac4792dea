using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class LostThresholdTests
{
    private const string Open = "\"rate\": 10, \"duration\": \"100s\"";
    private const string Closed = "\"vus\": 5, \"duration\": \"100s\"";

    [Theory]
    // 1000 requests are planned, so ten of them may fail or be slow.
    [InlineData("errorRate <= 0.01", 10, 0, false)]
    [InlineData("errorRate <= 0.01", 11, 0, true)]
    [InlineData("p99Ms < 100", 0, 10, false)]
    [InlineData("p99Ms < 100", 0, 11, true)]
    [InlineData("maxMs < 100", 0, 0, false)]
    [InlineData("maxMs < 100", 0, 1, true)]
    [InlineData("minMs > 5", 0, 0, true)]
    [InlineData("requests > 999", 0, 0, false)]
    [InlineData("requests > 1000", 0, 0, true)]
    [InlineData("requests < 50", 0, 0, true)]
    [InlineData("dropped < 1", 0, 0, false)]
    [InlineData("rate > 9.9", 0, 0, false)]
    [InlineData("rate > 11", 0, 0, true)]
    public void With_a_rate_a_threshold_is_lost_exactly_when_no_rest_can_save_it(
        string condition, long errors, long slow, bool isLost)
    {
        var stats = Stats(50, errors, slow) with { Ran = Duration.FromSeconds(5) };

        Assert.Equal(isLost, LostIn(Open, condition, stats) is not null);
    }

    [Theory]
    [InlineData(9, 40, false)]
    [InlineData(10, 10, false)]
    [InlineData(10, 11, true)]
    public void With_users_the_rest_is_expected_at_the_rate_so_far_and_not_in_the_first_seconds(
        int seconds, long errors, bool isLost)
    {
        var stats = Stats(100, errors, 0) with { Ran = Duration.FromSeconds(seconds) };

        Assert.Equal(isLost, LostIn(Closed, "errorRate <= 0.01", stats) is not null);
    }

    [Fact]
    public void More_users_will_make_more_requests()
    {
        // In 20 of 100 seconds, the users have made a 25th of what they will make: 100 of 2500.
        const string load = "\"stages\": [{ \"duration\": \"100s\", \"vus\": 100 }]";

        ThresholdVerdict? After20s(long errors) => LostIn(
            load, "errorRate <= 0.01", Stats(100, errors, 0) with { Ran = Duration.FromSeconds(20) });

        Assert.Null(After20s(errors: 25));
        Assert.NotNull(After20s(errors: 26));
    }

    [Fact]
    public void A_warm_up_is_not_part_of_the_time_that_is_measured()
    {
        const string load = $"{Open}, \"warmUp\": \"50s\"";
        var stats = Stats(50, 0, 0) with { Ran = Duration.FromSeconds(5) };

        Assert.Null(LostIn(load, "rate > 9.9", stats));
        Assert.NotNull(LostIn(load, "rate > 11", stats));
    }

    [Fact]
    public void Requests_to_come_are_estimated_from_the_users_after_the_warm_up()
    {
        // One user has made 20 requests in 20 of 99 seconds, so 79 are to come.
        const string load = """
            "warmUp": "21s", "stages": [
              { "duration": "20s", "vus": 100 }, { "duration": "1s", "vus": 1 },
              { "duration": "99s", "vus": 1 }]
            """;
        var stats = Stats(20, 11, 0) with { Ran = Duration.FromSeconds(20) };

        Assert.Null(LostIn(load, "errorRate < 0.12", stats));
        Assert.NotNull(LostIn(load, "errorRate < 0.11", stats));
    }

    [Fact]
    public void A_workflow_that_will_be_tried_again_can_still_save_a_threshold()
    {
        // 11 of the 1000 requests of the first attempt have failed; 1000 more are to come.
        var status = Running(Open, "errorRate <= 0.01", Stats(900, 11, 0));
        var progress = status.Slots[0].Workflows[0] with { Phase = WorkflowPhase.Retrying };

        Assert.NotNull(LostThreshold.In(status));
        Assert.Null(LostThreshold.In(status with
        {
            Slots = [status.Slots[0] with { Workflows = [progress] }],
        }));
    }

    [Fact]
    public void A_threshold_without_abort_ends_no_job()
    {
        var status = Running(Open, "requests < 1", Stats(50, 0, 0));
        var kept = status.Spec.Thresholds[0] with { Abort = false };

        Assert.NotNull(LostThreshold.In(status));
        Assert.Null(LostThreshold.In(status with { Spec = status.Spec with { Thresholds = [kept] } }));
    }

    [Fact]
    public void A_datacenter_that_has_not_started_can_still_save_a_threshold()
    {
        var status = Running(Open, "errorRate <= 0.01", Stats(50, 11, 0));
        var waiting = new SlotStatus(1, "dc-b", SlotPhase.Queued, "", null, []);

        Assert.NotNull(LostThreshold.In(status));
        Assert.Null(LostThreshold.In(status with { Slots = [.. status.Slots, waiting] }));
    }

    [Fact]
    public void The_reason_names_the_threshold_the_value_and_the_time()
    {
        var lost = LostIn(Open, "maxMs < 100", Stats(50, 0, 1))!;

        Assert.Equal(
            "threshold crossed after 12s: maxMs < 100 of workflow 'w', measured 500",
            LostThreshold.Describe(
                lost with { Threshold = lost.Threshold with { Workflow = "w" } },
                Duration.FromMilliseconds(12_400)));
    }

    [Theory]
    [InlineData("checkRate >= 0.99", 10, false)]
    [InlineData("checkRate >= 0.99", 11, true)]
    [InlineData("checkRate < 0.5", 0, false)]
    public void A_rate_of_checks_is_lost_only_if_the_best_rest_cannot_save_it(
        string condition, long failed, bool isLost)
    {
        var stats = Stats(50, 0, 0) with
        {
            Ran = Duration.FromSeconds(5),
            Checks = [new("", "c", 50 - failed, failed)],
        };
        var status = Running(Open, "maxMs < 100", stats);
        var spec = TestJob.ReadValid($$"""
            { "name": "j", "thresholds": [{ "condition": "{{condition}}", "abort": true }],
              "workflows": [{ "name": "w", "kind": "http", {{Open}},
                "steps": [{ "url": "http://h/", "check": { "c": { "status": 200 } } }] }] }
            """);

        Assert.Equal(isLost, LostThreshold.In(status with { Spec = spec }) is not null);
    }

    private static ThresholdVerdict? LostIn(string load, string condition, AttemptStats stats) =>
        LostThreshold.In(Running(load, condition, stats));

    private static JobStatus Running(string load, string condition, AttemptStats stats)
    {
        var spec = TestJob.ReadValid($$"""
            { "name": "j", "thresholds": [{ "condition": "{{condition}}", "abort": true }],
              "workflows": [{ "name": "w", "kind": "http", {{load}}, "http": { "url": "http://h/" } }] }
            """);
        var progress = new WorkflowProgress(0, WorkflowPhase.Running, "a1", stats) { Attempt = 1 };
        return new JobStatus(
            new JobId(1, 2), spec, JobState.Running, "", 1, default, null,
            [new SlotStatus(0, "dc-a", SlotPhase.Running, "", null, [progress])]);
    }

    // Answers take 5 ms, or 500 ms if they are slow.
    private static AttemptStats Stats(long requests, long errors, long slow) => AttemptStats.None with
    {
        Requests = requests,
        Errors = errors,
        Succeeded = LatencyHistogram.From([(5_000, requests - errors - slow), (500_000, slow)]),
    };
}
