using System.Text;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Datacenters;

public sealed class GateFallbackTests
{
    private readonly GateBench _bench = new(GateBench.OneManagerEach);
    private long _beat;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_job_tells_that_it_left_a_datacenter_that_refused_it_or_was_silent(bool refuses)
    {
        Heartbeat(GateBench.East, "east");
        Heartbeat(GateBench.West, "west");
        var job = _bench.Submit(Specs.Job());

        if (refuses) _bench.Receive(GateBench.East, new Message.SlotRefused(new SlotKey(job, 0, 1), "no"));
        PassUntilInWest(job);

        Assert.Equal(
            "fallback: east could not run the job, so it goes to west",
            Assert.Single(_bench.Status(job).Decisions).Text);
    }

    [Fact]
    public void A_job_that_spills_after_its_before_steps_tells_so()
    {
        Heartbeat(GateBench.East, "east");
        Heartbeat(GateBench.West, "west");
        var job = _bench.Submit(JobSpecReader.Read("""
            { "name": "j", "datacenters": { "preferred": ["east"] }, "before": [{ "url": "http://h/" }],
              "workflows": [
                { "name": "w", "kind": "http", "vus": 1, "duration": "1s", "http": { "url": "http://h/" } }] }
            """u8.ToArray(), null, [], [])!);
        var steps = _bench.Sent.Select(sent => sent.Message).OfType<Message.ReserveSlot>().Single().Slot;
        _bench.Receive(GateBench.East, new Message.SlotReserved(steps, Duration.Zero));
        Heartbeat(GateBench.East, "east", coresFree: 0);

        _bench.Receive(GateBench.East, new Message.SlotFinished(steps, Specs.Outcome()));

        Assert.StartsWith(
            "spillover: east lacks free cores, so the job goes to west",
            Assert.Single(_bench.Status(job).Decisions).Text, StringComparison.Ordinal);
        Assert.Single(_bench.Told.OfType<TelemetryEvent.SlotSpilled>());
    }

    [Theory]
    [InlineData("east", "fallback: the job prefers east, but it lacks the workers for a workflow. "
        + "It goes to west")]
    [InlineData("west", null)]
    public void A_job_tells_that_its_preferred_datacenter_is_too_small(string preferred, string? note)
    {
        Heartbeat(GateBench.East, "east", workers: 4);
        Heartbeat(GateBench.West, "west", coresFree: 0);

        var job = _bench.Submit(JobSpecReader.Read(Encoding.UTF8.GetBytes($$"""
            { "name": "j", "datacenters": { "preferred": ["{{preferred}}"] }, "workflows": [
              { "name": "w", "kind": "http", "cores": 2, "vus": 2, "duration": "1s",
                "http": { "url": "http://h/" } }] }
            """), null, [], [])!);

        Assert.Equal("west", _bench.Job(job).Slots[0].Datacenter);
        Assert.Equal(note, _bench.Status(job).Decisions.SingleOrDefault()?.Text);
    }

    private void PassUntilInWest(JobId job)
    {
        for (var second = 0; second < 20 && _bench.Job(job).Slots[0].Datacenter != "west"; second++)
        {
            Heartbeat(GateBench.West, "west");
            _bench.Pass(Duration.FromSeconds(1));
        }
    }

    private void Heartbeat(NodeId manager, string datacenter, int coresFree = 4, int workers = 1) =>
        _bench.Receive(
            manager,
            new Message.ManagerHeartbeat(
                datacenter, new BootId(1), ++_beat, IsPrimary: true, View: 1, workers, 4, coresFree,
                LargestWorkerCores: 4 / workers, QueuedWorkflows: 0)
            {
                Capacity = HeartbeatCapacity.None,
            });
}
