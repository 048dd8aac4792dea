using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Users do not feel one node's full disk or lost workers. Their jobs are taken with their files,
/// and find a leader that reaches the workers.</summary>
public sealed class FaultContained() : Checker("fault-contained", CheckerViews.Sent)
{
    // Workers fall silent, two rounds of gossip tell that others hear them, and the view changes.
    private static readonly Duration HandedOverWithin = Duration.FromSeconds(15);

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is not ClientRequest.SubmitJob) return;
        if (IsStormy(Harm.Failures, Scope.GatesAndClients, out var lone) || lone is null)
            return;
        if (response is ClientResponse.Invalid { Faults: [{ Path: "$.files" } fault, ..] })
            throw Broken($"a job whose files most gates have is refused: {fault.Message}");
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.ManagerHeartbeat { IsPrimary: true }) return;
        if (IsStormy(Harm.Outages, Scope.Inside(host.Place.Datacenter), out var lone)) return;
        if (lone is not PlannedFault.Partition cut || !QuietFaults.CutsOffWorkers(cut)) return;
        var now = World.Now - Instant.Zero;
        Require(host.Id.Name != cut.From[0] || now < cut.At + HandedOverWithin || now >= cut.Until,
            $"{host.Id} still leads; it has reached no worker since {cut.At}, and the other managers do");
    }
}
