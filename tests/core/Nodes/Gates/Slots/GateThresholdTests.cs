using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Slots;

/// <summary>Jobs that end early, because a threshold can no longer hold.</summary>
public sealed class GateThresholdTests
{
    private const string Reason = "threshold crossed after 3s: requests < 50 of workflow 'load', measured 50";

    private static readonly NodeId East = GateBench.East;

    private static readonly JobSpec Spec = TestJob.ReadValid("""
        { "name": "j", "thresholds": [{ "condition": "requests < 50", "workflow": "load", "abort": true }],
          "workflows": [
            { "name": "load", "kind": "http", "duration": "10s", "rate": 20,
              "http": { "url": "http://h/" } } ] }
        """);

    private readonly GateBench _bench = new();

    [Fact]
    public void A_lost_threshold_ends_the_job_once_with_what_was_measured()
    {
        var key = _bench.Run(Spec);
        _bench.Pass(Duration.FromSeconds(1));
        _bench.Forget();
        Progress(key, revision: 1, requests: 49);
        Assert.Empty(_bench.Sent);

        _bench.Pass(Duration.FromSeconds(2));
        Progress(key, revision: 2, requests: 50);
        Assert.Equal(
            [
                (East, (Message)new Message.CancelSlot(
                    key, _bench.Gate.FenceOf(0), "a threshold was crossed")),
            ],
            _bench.Sent);
        Assert.Equal(JobState.Cancelling, _bench.Job(key.Job).State);

        _bench.Receive(
            East, new Message.SlotFinished(key, Specs.Outcome(SlotState.Cancelled, requests: 60)));
        var status = _bench.Status(key.Job);
        var report = JobReport.Of(status);
        Assert.Equal((JobState.Cancelled, Reason), (status.State, status.Reason));
        Assert.Equal((JobConclusion.ThresholdCrossed, 60), (report.Conclusion, report.Totals.Requests));
    }

    [Fact]
    public void A_job_is_judged_at_most_once_a_second()
    {
        var key = _bench.Run(Spec);
        Progress(key, revision: 1, requests: 1);
        Progress(key, revision: 2, requests: 50);
        Assert.Equal(JobState.Running, _bench.Job(key.Job).State);

        _bench.Pass(Duration.FromSeconds(1));
        Progress(key, revision: 3, requests: 51);
        Assert.Equal(JobState.Cancelling, _bench.Job(key.Job).State);
    }

    [Fact]
    public void After_a_restart_the_gate_still_knows_why_the_job_ended()
    {
        var key = _bench.Run(Spec);
        _bench.Pass(Duration.FromSeconds(3));
        Progress(key, revision: 1, requests: 50);
        _bench.Restart();

        Assert.Equal(Reason, _bench.Job(key.Job).Crossed);
    }

    private void Progress(SlotKey key, long revision, long requests) => _bench.Receive(
        East,
        new Message.SlotProgressed(key, new BootId(1), revision,
        [
            new WorkflowProgress(
                0, WorkflowPhase.Running, "worker", AttemptStats.None with { Requests = requests })
            {
                Attempt = 1,
            },
        ]));
}
