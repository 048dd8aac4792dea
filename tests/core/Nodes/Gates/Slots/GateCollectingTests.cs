using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Slots;

/// <summary>A best-effort job whose first datacenter has completed.</summary>
public sealed class GateCollectingTests
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    // Its log takes one entry at a time, as a real one does with the numbers of many datacenters.
    private readonly GateBench _bench = new(config: GateConfig.Default with
    {
        ReplicaLimits = ReplicaLimits.Default with { InFlightMax = 1 },
    });

    private readonly SlotKey _slow;
    private long _revision;

    public GateCollectingTests()
    {
        var first = _bench.Run(Specs.Job(count: 2, bestEffort: Specs.BestEffort()));
        _slow = _bench.Reserve(first.Job, 1, GateBench.West);
        _bench.Receive(GateBench.West, new Message.SlotReserved(_slow, Duration.Zero));
        _bench.Receive(GateBench.East, new Message.SlotFinished(first, Specs.Outcome()));
    }

    [Theory]
    [InlineData(false, true, 5)]
    [InlineData(true, false, 15)]
    [InlineData(true, true, 40)]
    public void It_waits_longest_for_a_datacenter_that_is_alive_and_has_ended_its_load(
        bool hasEndedLoad, bool isAlive, int seconds)
    {
        var waited = 0;
        for (; !_bench.Job(_slow.Job).IsEnded; waited++)
        {
            if (isAlive || waited == 0) Report(hasEndedLoad);
            _bench.Pass(Second);
        }

        Assert.Equal(seconds, waited);
    }

    [Fact]
    public void The_errors_of_a_datacenter_that_it_left_out_stay_in_its_result()
    {
        Report(hasEndedLoad: false);
        _bench.Pass(Second * 5);
        _bench.Receive(GateBench.West, new Message.SlotFinished(_slow, Specs.Outcome(SlotState.Cancelled)));
        _bench.Restart();

        var report = JobReport.Of(_bench.Status(_slow.Job));

        Assert.Equal(70, report.Datacenters.Single(row => row.Datacenter == "west").Errors);
        Assert.Equal(report.Totals.Errors, _bench.Job(_slow.Job).ToSummary().Ending?.Errors);
        Assert.Contains("west did not report: the result has only its first 70 requests", report.Notes);
    }

    [Fact]
    public void A_retry_of_a_datacenter_that_it_left_out_stays_counted()
    {
        _bench.Receive(GateBench.West, new Message.RetryAsked(new AttemptKey(_slow, 0, 2)));
        _bench.Pass(Second * 20);

        var status = _bench.Status(_slow.Job);

        Assert.True(status.IsTerminal);
        Assert.StartsWith("retries: 1 of", Assert.Single(status.Decisions).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 99, JobState.Failed)]
    [InlineData(true, 137, JobState.Completed)]
    [InlineData(false, 1, JobState.Completed)]
    public void It_forgives_a_datacenter_that_broke_but_none_that_judged_the_target(
        bool isJudged, int exitCode, JobState state)
    {
        var attempt = new AttemptOutcome(AttemptState.Failed, "", exitCode, AttemptStats.None, default);
        var result = new WorkflowResult(0, 1, "worker", attempt with { IsJudged = isJudged });

        _bench.Receive(GateBench.West, new Message.SlotFinished(_slow, new(SlotState.Failed, "", [result])));

        Assert.Equal(state, _bench.Job(_slow.Job).State);
    }

    private void Report(bool hasEndedLoad)
    {
        var ran = _bench.Job(_slow.Job).Spec.Workflows[0].Duration / (hasEndedLoad ? 1 : 2);
        var stats = AttemptStats.None with { Requests = 70, Errors = 70, Ran = ran };
        var progress = new WorkflowProgress(0, WorkflowPhase.Running, "worker", stats) { Attempt = 1 };
        _bench.Receive(
            GateBench.West, new Message.SlotProgressed(_slow, new BootId(1), ++_revision, [progress]));
    }
}
