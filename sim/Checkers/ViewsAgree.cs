using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>In a healed world, every running manager has a recent view from every other one in its
/// datacenter, sent after that one's last start.</summary>
/// <param name="viewsOf">The views that a node has of its datacenter's resources; null if it has
/// none.</param>
public sealed class ViewsAgree(Func<SimHost, IReadOnlyList<ManagerLocalView>?> viewsOf)
    : HealedAgreement("views-agree", CheckerViews.Samples, Bound)
{
    /// <summary>Time until views from before a restart expire, and a few rounds.</summary>
    private static readonly Duration Bound =
        ManagerClusterResourceView.Staleness + (GossipRounds.Interval * 5);

    /// <summary>A simulated datacenter has few enough managers to reach all of them in one round, and streams
    /// lose nothing. So two rounds and the network time are enough.</summary>
    private static readonly Duration AgeMax = GossipRounds.Interval * 4;

    public ViewsAgree()
        : this(host => host.Node is ManagerNode manager ? [.. manager.ResourceViews(host.LocalNow)] : null)
    {
    }

    /// <summary>What one manager does not know yet of another; null if it is up to date.</summary>
    internal static string? Lag(
        NodeId manager, IEnumerable<ManagerLocalView> views, NodeId other,
        IEnumerable<ManagerLocalView> theirs)
    {
        if (Find(theirs, other) is not { } truth) return null;
        if (Find(views, other) is not { } known) return $"{manager} knows nothing of {other}";
        if (known.Version.Life != truth.Version.Life)
            return $"{manager} knows {known.Version} of {other}, which is at {truth.Version}";
        return known.Age > AgeMax ? $"{manager} knows nothing new of {other} for {known.Age}" : null;
    }

    protected override string? Disagreement()
    {
        foreach (var host in World.Hosts)
        {
            if (!host.IsRunning || viewsOf(host) is not { } views) continue;
            foreach (var other in World.Hosts)
            {
                if (!other.IsRunning || viewsOf(other) is not { } theirs) continue;
                if (other.Place.Datacenter != host.Place.Datacenter || other.Id == host.Id) continue;
                if (Lag(host.Id, views, other.Id, theirs) is { } lag) return lag;
            }
        }

        return null;
    }

    private static ManagerLocalView? Find(IEnumerable<ManagerLocalView> views, NodeId manager) =>
        views.FirstOrDefault(view => view.Manager == manager);
}
