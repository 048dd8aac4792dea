using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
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
        for (var second = 0; second < 20 && _bench.Job(job).Slots[0].Datacenter != "west"; second++)
        {
            Heartbeat(GateBench.West, "west");
            _bench.Pass(Duration.FromSeconds(1));
        }

        Assert.Equal(
            "fallback: east could not run the job, so it goes to west",
            Assert.Single(_bench.Status(job).Decisions).Text);
    }

    private void Heartbeat(NodeId manager, string datacenter) => _bench.Receive(
        manager,
        new Message.ManagerHeartbeat(
            datacenter, new BootId(1), ++_beat, IsPrimary: true, View: 1, Workers: 1, 4, 4,
            LargestWorkerCores: 4, QueuedWorkflows: 0));
}
