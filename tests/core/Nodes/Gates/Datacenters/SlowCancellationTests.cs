using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Datacenters;

public sealed class SlowCancellationTests
{
    [Fact]
    public void A_datacenter_takes_jobs_while_a_cancelled_one_is_slow_to_end()
    {
        var gate = new GateBench(GateBench.OneManagerEach);
        gate.Heartbeat("east", GateBench.East);
        var slot = gate.Run(Specs.Job());
        gate.Ask(new ClientRequest.CancelJob(slot.Job));
        for (var i = 0; i < 10; i++) gate.Pass(GateConfig.Default.ResendInterval);

        Assert.True(gate.Sent.Count(sent => sent.Message is Message.CancelSlot) > ManagerCircuit.ErrorsMax);
        var effects = gate.Ask(new ClientRequest.PreviewRoute(new DatacenterChoice(1, [], []), 1), 2);
        var reply = Assert.Single(effects.OfType<NodeEffect.Reply>());
        Assert.DoesNotContain(
            Assert.IsType<ClientResponse.Routed>(reply.Response).Report.Excluded,
            excluded => excluded.Datacenter == "east");
    }
}
