using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Clients;

/// <summary>An operator who believes every word: a node's disk is wiped the moment that the cluster allows
/// it, and the next node follows.</summary>
/// <param name="ask">Sends a request, and gives its answer to the action.</param>
internal sealed class ReplacementRun(
    World world, PlannedOperation.Replace order, Action<ClientRequest, Action<ClientResponse>> ask)
{
    private static readonly Duration Interval = Duration.FromMilliseconds(500);
    private static readonly Duration Restart = Duration.FromMilliseconds(300);

    private int _done;

    private SimHost Next => world.HostOf(order.Nodes[_done]);

    public void Ask()
    {
        var drain = order.Obeys == AllClear.Drain ? new DrainOrder(Next.Id, !world.IsHealed) : null;
        if (order.Obeys == AllClear.Probes) OnTold(FindUnready());
        else ask(new ClientRequest.GetCluster(LocalOnly: false) { Drain = drain }, OnAnswer);
    }

    private string? FindUnready() => order.Nodes.Select(world.HostOf)
        .Select(host => host is { IsRunning: true, Node: IServingNode node }
            ? node.WhyNotReady(host.LocalNow)
            : $"{host.Id} is down")
        .FirstOrDefault(why => why is not null);

    private void OnAnswer(ClientResponse response)
    {
        var told = response as ClientResponse.Cluster;
        var drained = told?.Draining.FirstOrDefault(node => node.Node == Next.Id);
        // When the world heals, the operator gives up, and leaves no node drained.
        if (world.IsHealed && (told is null || drained is not null)) AskLater();
        else if (told is null) OnTold("no gate answers");
        else if (order.Obeys == AllClear.Status)
            OnTold(ClusterAnswer.Of(told, world).Problems is [var first, ..] ? first : null);
        else OnTold(drained is { Rest: "", IsIrreplaceable: false } ? null : drained?.Rest ?? "no drain");
    }

    private void OnTold(string? whyNot)
    {
        if (world.IsHealed) return;
        world.Checks.OnWipeAsked(Next, whyNot);
        if (whyNot is null)
        {
            var now = world.Now - Instant.Zero;
            world.Faults.Inject(
                new PlannedFault.DiskLoss(now, Next.Id.Name, DiskLossKind.Everything, Restart)
                {
                    IsAllowed = true,
                });
            _done++;
        }

        if (_done < order.Nodes.Count) AskLater();
        else world.Coverage.Sometimes(Probe.AllNodesReplaced);
    }

    private void AskLater() =>
        world.Scheduler.After(Interval, new PlainEvent(SimEvent.World, 5, "an operator asks again", Ask));
}
