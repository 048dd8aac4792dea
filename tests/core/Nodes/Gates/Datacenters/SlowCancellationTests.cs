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
        var preview = new ClientRequest.PreviewRoute(new DatacenterChoice(1, [], []), 1);

        for (var i = 0; i < 40; i++)
        {
            gate.Pass(GateConfig.Default.ResendInterval);
            var reply = Assert.Single(gate.Ask(preview, 2).OfType<NodeEffect.Reply>());
            Assert.DoesNotContain(
                Assert.IsType<ClientResponse.Routed>(reply.Response).Report.Excluded,
                excluded => excluded.Datacenter == "east");
            gate.Heartbeat("east", GateBench.East);
        }

        Assert.True(gate.Sent.Count(sent => sent.Message is Message.CancelSlot) > ManagerCircuit.ErrorsMax);
    }
}
