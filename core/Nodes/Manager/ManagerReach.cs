using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Tells when this manager should not lead: it has lost its quorum, or another manager reaches more.
/// That is most gates, or else more workers.</summary>
/// <remarks>Without a leader the datacenter falls silent, so that the gates can move its parts.</remarks>
[Fingerprinted]
internal sealed partial class ManagerReach(ManagerConfig config)
{
    // A worker that comes or goes does so for all managers at nearly the same time.
    private static readonly Duration LastsMin = Duration.FromSeconds(1);

    // A few rounds of probes. A manager that has fallen silent is no better choice.
    private static readonly Duration KnownFor = Duration.FromSeconds(10);

    private readonly SortedMap<NodeId, Lack> _lacks = [];

    // Since when this manager leads without its lease, and in which view.
    private (long Fence, Instant Since)? _leaseless;

    /// <summary>A membership message has brought what another manager reaches.</summary>
    public void Compare(HealthRecord told, Reach own, Instant now)
    {
        if (told.WorkersHeard is not { } workers) return;

        var (manager, others) = (told.Node, new Reach(told.ReachesGates, workers));
        var lack = new Lack(own, others, now, now);
        var goesOn = _lacks.TryGetValue(manager, out var known) && now - known.At <= KnownFor
            && known.IsOfGates == lack.IsOfGates;
        if ((own.HasGates, own.Workers).CompareTo((others.HasGates, others.Workers)) >= 0)
            _lacks.Remove(manager);
        else _lacks[manager] = goesOn ? lack with { Since = known.Since } : lack;
    }

    /// <summary>A leader gives way if it should not lead.</summary>
    public void GiveWay(DispatchPrimary primary, NodeReplicas replicas, Turn turn)
    {
        var hasBetter = _lacks.Count > 0
            && replicas.SuccessorsIn(ManagerNode.DispatchGroup, turn.Now).Any(one => IsBetter(one, turn.Now));
        if (!HasLostQuorum(primary.Context, turn.Now) && !hasBetter) return;

        primary.SaveNumbers();
        replicas.Resign(ManagerNode.DispatchGroup, turn);
    }

    /// <summary>Without a quorum it renews no leases, so its workers will stop. It cannot record that, and
    /// would tell the gates for ever that their load runs.</summary>
    private bool HasLostQuorum(DispatchContext context, Instant now)
    {
        if (context.HasLease) _leaseless = null;
        else if (_leaseless?.Fence != context.Fence) _leaseless = (context.Fence, now);
        return now - _leaseless?.Since >= config.SilentAfter;
    }

    private bool IsBetter(NodeId manager, Instant now) => _lacks.TryGetValue(manager, out var lack)
        // Each manager learns of a change at the gates with its own next heartbeat.
        && lack.At - lack.Since >= LastsMin + (lack.IsOfGates ? config.HeartbeatInterval : default)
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
