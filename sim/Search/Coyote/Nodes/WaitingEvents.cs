using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>Takes messages and syncs out of a cluster's queue. Each waits at its connection or disk until
/// Coyote lets it happen.</summary>
/// <param name="actors">Gets a source for each connection and disk that is used.</param>
internal sealed class WaitingEvents(World world, ActorWorld actors, Strikes strikes, Ordered ordered)
{
    /// <summary>The time of one event. It is longer than any latency of these clusters, so no latency decides
    /// an order.</summary>
    public static readonly Duration Hop = Duration.FromMilliseconds(1);

    private readonly OrderedDictionary<Channel, List<SimEvent>> _queues = [];

    public bool IsEmpty => _queues.Values.All(queue => queue.Count == 0);

    /// <summary>Lets time pass, until this moment or until one more event waits.</summary>
    public void RunToNews(Instant until)
    {
        while (world.Scheduler.Next <= until)
            if (Step()) return;
        world.Scheduler.PassTo(until);
    }

    /// <summary>Collects all that the last event has caused.</summary>
    public void RunHop()
    {
        var until = world.Now + Hop;
        while (world.Scheduler.Next <= until) Step();
        world.Scheduler.PassTo(until);
    }

    /// <summary>All that waits happens now.</summary>
    public void Release()
    {
        foreach (var queue in _queues.Values)
            while (queue.Count > 0) FireNext(queue);
    }

    /// <summary>Returns whether the event is one more for Coyote.</summary>
    private bool Step()
    {
        var simEvent = world.Scheduler.Take()!;
        var (channel, isRoutine) = (Channel.Find(simEvent), IsRoutine(simEvent));
        var mayBeStruck =
            channel is not null && simEvent is not EndNoticed && !Channel.IsEmptySync(simEvent, world);
        if (mayBeStruck && strikes.IsDue(simEvent))
        {
            QueueOf(channel!.Value).Add(simEvent);
            strikes.Strike(simEvent, Drop);
            return true;
        }

        if (channel is null || (isRoutine && _queues.GetValueOrDefault(channel.Value) is not { Count: > 0 }))
        {
            world.Fire(simEvent);
            return false;
        }

        QueueOf(channel.Value).Add(simEvent);
        return !isRoutine;
    }

    /// <summary>Heartbeats are most of the traffic, and no node waits for a sync without records. Such an
    /// event waits only behind another one.</summary>
    private bool IsRoutine(SimEvent simEvent) => simEvent switch
    {
        Arrival { Message.Kind: var kind } =>
            (ordered < Ordered.AlsoHeartbeats && RoutineMessages.IsHeartbeat(kind))
            || (ordered < Ordered.AlsoGossip && RoutineMessages.IsGossip(kind)),
        _ => Channel.IsEmptySync(simEvent, world),
    };

    /// <summary>Returns whether the message was still waiting.</summary>
    private bool Drop(Arrival message) => _queues.Values.Any(queue => queue.Remove(message));

    private List<SimEvent> QueueOf(Channel channel)
    {
        if (_queues.TryGetValue(channel, out var known)) return known;
        var queue = _queues[channel] = [];
        Action<string, Func<bool>, Action, Limit?, Func<string?>?> add =
            channel.Medium == Medium.Disk ? actors.Add<DiskActor> : actors.Add<ConnectionActor>;
        add(
            channel.GetName(world), () => queue.Count > 0, () => FireNext(queue), null,
            () => Channel.Describe(queue[0]));
        return queue;
    }

    private void FireNext(List<SimEvent> queue)
    {
        do
        {
            var next = queue[0];
            queue.RemoveAt(0);
            world.Fire(next);
        }
        while (queue.Count > 0 && IsRoutine(queue[0]));
    }
}

/// <summary>Which messages wait for Coyote. Each value includes the earlier ones.</summary>
internal enum Ordered : byte { Work, AlsoGossip, AlsoHeartbeats }
