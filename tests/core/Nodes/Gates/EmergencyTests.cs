using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

public sealed class EmergencyTests
{
    private static readonly NodeId East = GateBench.East;
    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly SlotOutcome Stopped = new(SlotState.Cancelled, "stopped by hand", []);

    private readonly GateBench _bench = new(GateBench.OneManagerEach);

    [Fact]
    public void The_job_of_a_crash_fails_after_the_restart_and_its_datacenter_is_told_to_stop()
    {
        var broken = _bench.Run(Specs.Job());
        var other = _bench.Run(Specs.Job());

        RestartAfter(broken.Job, crashes: 1);

        Assert.Equal(JobState.Failed, _bench.Status(broken.Job).State);
        Assert.Equal(JobState.Running, _bench.Status(other.Job).State);
        var commands = _bench.Sent.Select(one => one.Message).Where(one => Subjects.FindSlot(one) == broken);
        Assert.IsType<Message.CancelSlot>(Assert.Single(commands.Distinct()));
    }

    [Fact]
    public void After_a_second_crash_the_gate_takes_no_result_and_gives_no_status_for_an_hour()
    {
        var slot = _bench.Run(Specs.Job());
        RestartAfter(slot.Job, crashes: 2);

        _bench.Receive(East, new Message.SlotFinished(slot, Stopped));
        _bench.Ask(new ClientRequest.GetJob(slot.Job));

        Assert.IsType<Message.SlotResultCommitted>(_bench.Sent.Last().Message);
        Assert.IsType<ClientResponse.Unavailable>(_bench.Replies.Last());
        _bench.Pass(NodeCrash.Term);
        Assert.Null(_bench.Status(slot.Job).Slots[0].Outcome);
    }

    [Fact]
    public void A_waiting_job_that_its_datacenter_has_stopped_goes_nowhere_else()
    {
        var job = _bench.Submit(Specs.Job());

        _bench.Receive(East, new Message.SlotFinished(new SlotKey(job, 0, 1), Stopped));

        Assert.Equal(JobState.Cancelling, _bench.Status(job).State);
        Assert.Equal("east: stopped by hand", _bench.Status(job).CancelledBy);
    }

    [Theory]
    [InlineData("shop.test:80", 1000, 1)]
    [InlineData("shop.test:80", 900, 0)]
    [InlineData("shop.test:81", 3000, 0)]
    public void A_result_keeps_the_jobs_that_shared_a_host_for_a_second(string host, int ms, int kept)
    {
        var slot = _bench.Run(Load("http://shop.test/"));
        _bench.Heartbeat("east", East, loads: [new(new(slot.Job, "own"), "shop.test:80")]);
        _bench.Heartbeat("west", GateBench.West, loads: [new(new(new(9, 9), "other"), host)]);
        _bench.Pass(Duration.FromMilliseconds(ms));
        _bench.Heartbeat("west", GateBench.West);
        _bench.Pass(Second);

        _bench.Receive(East, new Message.SlotFinished(slot, Stopped));
        _bench.Restart();

        Assert.Equal(kept, _bench.Status(slot.Job).SharedWith.Count);
    }

    [Fact]
    public void A_list_of_a_target_marks_its_jobs_and_keeps_those_that_may_go_there()
    {
        var onTarget = _bench.Submit(Load("https://SHOP.test/a"));
        _bench.Submit(Load("https://shop.test.example/a"));
        var command = _bench.Submit(TestJob.ReadValid("""
            { "name": "j", "workflows": [
              { "name": "w", "kind": "exec", "duration": "9s", "exec": { "command": ["true"] } }] }
            """));
        var filter = new JobFilter { IsOpen = true, Target = "shop.test" };

        var listed = List(filter);

        Assert.Equal([(command, false), (onTarget, true)], listed.Select(job => (job.Id, job.IsOnTarget)));
        Assert.Equal(onTarget, Assert.Single(List(filter with { After = listed[0] })).Id);
    }

    [Theory]
    [InlineData(" HTTPS://user@Shop.test/cart?a=b ", "shop.test")]
    [InlineData("shop.test:8443", "shop.test:8443")]
    [InlineData("http://[::1]:80/", "[::1]:80")]
    [InlineData("", null)]
    [InlineData("*.test", null)]
    [InlineData("shop.test:", null)]
    [InlineData("shop.test:http", null)]
    public void A_target_is_a_host_or_a_URL(string typed, string? host) =>
        Assert.Equal(host, JobHosts.ParseTarget(typed));

    private static JobSpec Load(string url) => TestJob.ReadValid($$"""
        { "name": "j", "workflows": [
          { "name": "w", "kind": "http", "duration": "60s", "rate": 1, "http": { "url": "{{url}}" } }] }
        """);

    private IReadOnlyList<JobSummary> List(JobFilter filter)
    {
        _bench.Ask(new ClientRequest.ListJobs(10, LocalOnly: false) { Filter = filter });
        return Assert.IsType<ClientResponse.Jobs>(_bench.Replies.Last()).List;
    }

    private void RestartAfter(JobId job, int crashes)
    {
        _bench.Crashes = [.. Enumerable.Repeat(new NodeCrash(job, "an error", Duration.Zero), crashes)];
        _bench.Forget();
        // A machine's clock does not begin with the process.
        _bench.Restart(at: Instant.Zero + NodeCrash.Term);
        _bench.Pass(Second);
    }
}
