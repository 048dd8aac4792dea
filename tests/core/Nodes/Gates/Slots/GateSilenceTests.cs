using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Slots;

/// <summary>What a gate says about a datacenter that falls silent while a job runs there.</summary>
public sealed class GateSilenceTests
{
    private static readonly JobSpec Load = TestJob.ReadValid("""
        { "name": "j", "workflows": [{ "name": "w", "kind": "http", "duration": "600s", "timeout": "10s",
                                       "rate": 10, "http": { "url": "http://h/" } }] }
        """);

    private readonly GateBench _bench = new(config: GateConfig.Default);

    [Fact]
    public void A_datacenter_that_answers_is_not_mentioned() =>
        Assert.True(SlotOf(Run(Load)) is { SilentFor: null, LoadUntil: null, IsUnheard: false });

    [Fact]
    public void A_silent_datacenter_is_shown_with_the_end_of_its_load()
    {
        var began = _bench.Wall;
        var key = Run(Load);
        var revision = _bench.Status(key.Job).Revision;
        _bench.Pass(Seconds(20));

        Assert.Equal((Seconds(20), began + Seconds(638)), (SlotOf(key).SilentFor, SlotOf(key).LoadUntil));
        Assert.NotEqual(revision, _bench.Status(key.Job).Revision);
    }

    [Fact]
    public void A_retry_that_was_granted_can_begin_the_load_anew()
    {
        var key = Run(Load);
        _bench.Receive(GateBench.East, new Message.RetryAsked(new AttemptKey(key, 0, 2)));
        var asked = _bench.Wall;
        _bench.Pass(Seconds(20));

        Assert.Equal(asked + Seconds(638), SlotOf(key).LoadUntil);
    }

    [Fact]
    public void Load_that_stops_without_a_gate_ends_sooner()
    {
        var key = Run(Load with { StopWithoutGate = Seconds(60) });
        var heard = _bench.Wall;
        _bench.Ask(new ClientRequest.CancelJob(key.Job));

        Assert.Equal(heard + Seconds(63), SlotOf(key).LoadUntil);
        _bench.Pass(Seconds(62));
        Assert.Equal(heard + Seconds(63), SlotOf(key).LoadUntil);
        _bench.Pass(Seconds(1));
        Assert.True(SlotOf(key) is { LoadUntil: null, IsUnheard: true });
    }

    [Fact]
    public void Late_numbers_join_a_cancelled_job()
    {
        var key = Run(Load);
        _bench.Ask(new ClientRequest.CancelJob(key.Job));
        _bench.Pass(Seconds(90));
        var before = JobReport.Of(_bench.Status(key.Job));
        Assert.Equal((JobState.Cancelled, true), (before.State, before.Totals.IsUnknown));
        Assert.Null(before.Coverage.DoneRequests);

        var stats = AttemptStats.None with { Requests = 1923 };
        var attempt = new AttemptOutcome(AttemptState.Cancelled, "", null, stats, default);
        _bench.Receive(GateBench.East, new Message.SlotFinished(
            key, new SlotOutcome(SlotState.Cancelled, "", [new WorkflowResult(0, 1, "w", attempt)])));
        _bench.Restart();

        var after = JobReport.Of(_bench.Status(key.Job));
        Assert.Equal((JobState.Cancelled, 1923), (after.State, after.Coverage.DoneRequests));
        Assert.Contains("east reported after the job's end; the result has its requests", after.Notes);
        Assert.Equal(new JobEnding(JobConclusion.Cancelled, 1923, 0), _bench.Job(key.Job).ToSummary().Ending);
    }

    [Fact]
    public void A_job_that_never_got_cores_is_known_to_have_sent_nothing()
    {
        var id = _bench.Submit(Load with { MaxWait = Seconds(5) });
        _bench.Pass(Seconds(6));
        _bench.Receive(GateBench.East, new Message.SlotRefused(_bench.Job(id).Slots[0].KeyIn(id), "ended"));

        var report = JobReport.Of(_bench.Status(id));
        Assert.Equal((JobState.Failed, false), (report.State, report.Totals.IsUnknown));
    }

    [Fact]
    public void A_second_stop_finds_an_ended_job_while_its_load_may_run()
    {
        var key = Run(Load);
        _bench.Ask(new ClientRequest.CancelJob(key.Job));
        _bench.Pass(Seconds(200));

        Assert.True(_bench.Job(key.Job).IsEnded);
        Assert.Equal(key.Job, Assert.Single(ListOpen()).Id);
        _bench.Pass(Seconds(400));
        Assert.Empty(ListOpen());

        IReadOnlyList<JobSummary> ListOpen()
        {
            _bench.Ask(new ClientRequest.ListJobs(9, LocalOnly: true) { Filter = new() { IsOpen = true } });
            return Assert.IsType<ClientResponse.Jobs>(_bench.Replies.Last()).List;
        }
    }

    [Fact]
    public void A_job_keeps_its_owner()
    {
        var id = GateBench.JobIn(_bench.Ask(new ClientRequest.SubmitJob(Load) { Owner = "ci" }));
        _bench.Restart();

        Assert.Equal(("ci", "ci"), (_bench.Status(id).Owner, _bench.Job(id).ToSummary().Owner));
    }

    [Fact]
    public void A_retry_of_the_second_workflow_can_begin_the_load_anew_too()
    {
        var key =
            _bench.Run(Load with { Workflows = [Load.Workflows[0], Load.Workflows[0] with { Name = "b" }] });
        var first = new WorkflowProgress(0, WorkflowPhase.Running, "w", AttemptStats.None)
        {
            Attempt = 1,
            Started = _bench.Wall,
        };
        _bench.Pass(Seconds(100));
        _bench.Receive(GateBench.East, new Message.SlotProgressed(
            key, new BootId(1), 1, [first, first with { Workflow = 1 }]));

        _bench.Receive(GateBench.East, new Message.RetryAsked(new AttemptKey(key, 1, 2)));
        var asked = _bench.Wall;
        _bench.Pass(Seconds(20));

        Assert.Equal(asked + Seconds(638), SlotOf(key).LoadUntil);
    }

    private static Duration Seconds(long seconds) => Duration.FromSeconds(seconds);

    /// <summary>Runs a job for 100 s, with a report at the end.</summary>
    private SlotKey Run(JobSpec spec)
    {
        var key = _bench.Run(spec);
        var progress = new WorkflowProgress(0, WorkflowPhase.Running, "w", AttemptStats.None)
        {
            Attempt = 1,
            Started = _bench.Wall,
        };
        _bench.Pass(Seconds(100));
        _bench.Receive(GateBench.East, new Message.SlotProgressed(key, new BootId(1), 1, [progress]));
        return key;
    }

    private SlotStatus SlotOf(SlotKey key) => _bench.Status(key.Job).Slots[0];
}
