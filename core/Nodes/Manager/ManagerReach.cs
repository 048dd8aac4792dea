using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Tells whether another manager reaches more than this one: most gates, or else more workers. Then
/// the fault is on this side of the network, and this manager should not lead.</summary>
/// <param name="heartbeatInterval">Between two heartbeats to the gates.</param>
[Fingerprinted]
internal sealed partial class ManagerReach(Duration heartbeatInterval)
{
    // A worker that comes or goes does so for all managers at nearly the same time.
    private static readonly Duration LastsMin = Duration.FromSeconds(1);

    // A few rounds of gossip. A manager that has fallen silent is no better choice.
    private static readonly Duration KnownFor = Duration.FromSeconds(10);

    private readonly SortedMap<NodeId, Lack> _lacks = [];

    /// <summary>Another manager has told what it reaches.</summary>
    public void Compare(NodeId manager, Message.ResourcesGossiped told, Reach own, Instant now)
    {
        if (told.WorkersHeard is not { } workers) return;

        var others = new Reach(told.ReachesGates ?? own.HasGates, workers);
        var lack = new Lack(own, others, now, now);
        var goesOn = _lacks.TryGetValue(manager, out var known) && now - known.At <= KnownFor
            && known.IsOfGates == lack.IsOfGates;
        if ((own.HasGates, own.Workers).CompareTo((others.HasGates, others.Workers)) >= 0)
            _lacks.Remove(manager);
        else _lacks[manager] = goesOn ? lack with { Since = known.Since } : lack;
    }

    /// <summary>A leader gives way to a manager that reaches more.</summary>
    public void GiveWay(DispatchPrimary primary, NodeReplicas replicas, Turn turn)
    {
        if (_lacks.Count == 0) return;
        if (!replicas.SuccessorsIn(ManagerNode.DispatchGroup, turn.Now).Any(one => IsBetter(one, turn.Now)))
            return;

        primary.SaveNumbers();
        replicas.Resign(ManagerNode.DispatchGroup, turn);
    }

    private bool IsBetter(NodeId manager, Instant now) => _lacks.TryGetValue(manager, out var lack)
        // Each manager learns of a change at the gates with its own next heartbeat.
        && lack.At - lack.Since >= LastsMin + (lack.IsOfGates ? heartbeatInterval : default)
        && now - lack.At <= KnownFor;

    /// <summary>Which workers this manager misses, in words; null if it hears as many as any other.</summary>
    public string? LackAt(Instant now) => _lacks
        .Where(one => !one.Value.IsOfGates && IsBetter(one.Key, now))
        .Select(one => $"it hears {one.Value.Own.Workers} of the {one.Value.Others.Workers} "
            + $"workers that {one.Key} hears")
        .FirstOrDefault();

    private readonly record struct Lack(Reach Own, Reach Others, Instant Since, Instant At)
    {
        public bool IsOfGates => Own.HasGates != Others.HasGates;
    }
}

/// <param name="HasGates">Whether most gates answer.</param>
/// <param name="Workers">How many it hears.</param>
internal readonly record struct Reach(bool HasGates, int Workers);
