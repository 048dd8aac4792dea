using Hyperscale.Det.Kernel;
using Microsoft.Coyote.Actors;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>Runs a whole cluster in the order of its messages, but for a few deviations that Coyote
/// chooses.</summary>
/// <remarks>These are the only choices, so a depth-first search ends. Gossip and heartbeats have none,
/// because they are sent again anyway.</remarks>
internal sealed class BoundedActor : HostActor, ITurns
{
    // A late copy comes after the cluster has done its work.
    private const int LateTicks = 40;

    private readonly Queue<(NodeId To, Event Event)> _queue = [];
    private int _deviationsLeft;

    private enum Deviation : byte { None, Lost, AgainLater, ReceiverCrashes }

    int ITurns.Choose(int count) => 0;

    void ITurns.Post(NodeId to, Event e) => _queue.Enqueue((to, e));

    protected override Task OnInitializeAsync(Event initialEvent)
    {
        var cluster = ((ClockActor.Begun)initialEvent).Cluster;
        var hosts = cluster.Due.Keys.ToDictionary(node => node, node => new NodeHost(cluster, node, this));
        _deviationsLeft = cluster.Setup.Deviations!.Value;
        foreach (var node in cluster.Due.Keys) _queue.Enqueue((node, new NodeEvents.Started()));
        do
        {
            foreach (var late in cluster.Tick()) _queue.Enqueue(late);
            while (_queue.TryDequeue(out var next)) Deliver(cluster, hosts[Current = next.To], next.Event);
            var (node, until) = cluster.Due.MinBy(one => one.Value);
            _queue.Enqueue((node, new NodeEvents.TimePassed(Id, until)));
        }
        while (cluster.HasDelayed || !cluster.TryEnd());

        Monitor<ProgressMonitor>(new ProgressMonitor.Looked(cluster));
        return Task.CompletedTask;
    }

    private void Deliver(Cluster cluster, NodeHost host, Event e)
    {
        var mayDeviate = _deviationsLeft > 0 && e is NodeEvents.Arrived { IsPeriodic: false };
        // The client is the one who asks, so it does not crash.
        var last = Current == Cluster.Client ? Deviation.AgainLater : Deviation.ReceiverCrashes;
        var deviation = mayDeviate ? (Deviation)RandomInteger((int)last + 1) : Deviation.None;
        if (deviation != Deviation.None) _deviationsLeft--;
        if (deviation != Deviation.Lost) host.Handle(e);
        if (deviation == Deviation.AgainLater) cluster.Delay(Current, e, LateTicks);
        if (deviation == Deviation.ReceiverCrashes) host.Handle(new NodeEvents.Crashed());
    }
}
