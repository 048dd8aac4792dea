using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>Decides when a manager sends its views to which other managers.</summary>
/// <remarks>Every 2 s, it sends them to three random managers, or to all if there are fewer. With n managers,
/// a change reaches all after about log n rounds, if all views fit one message.</remarks>
/// <param name="others">Every other manager of the datacenter.</param>
[Fingerprinted]
public sealed partial class GossipRounds(IReadOnlyList<NodeId> others)
{
    /// <summary>Limit for the receivers of a round.</summary>
    public const int PeersMax = 3;

    /// <summary>Limit for the views in a message.</summary>
    public const int ViewsMax = ManagerClusterResourceView.ManagersMax;

    /// <summary>Limit for the workers in a message, about 2 MiB. One view always fits.</summary>
    public const int WorkersMax = 4 * ManagerLocalView.WorkersMax;

    public static readonly Duration Interval = Duration.FromSeconds(2);

    private Rng _rng = new(0);

    // The last view that was sent; the next message continues after it.
    private NodeId? _toldLast;

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <param name="seed">Random seed of this start.</param>
    public void Start(NodeId self, BootId boot, ulong seed, Instant now)
    {
        _rng = Rng.Stream(seed, "resource-gossip", self.Name, boot.Value);
        if (others.Count > 0) NextDeadline = now + Interval;
    }

    /// <summary>The managers to send to now; empty until the next round is due.</summary>
    public IReadOnlyList<NodeId> TakePeers(Instant now)
    {
        if (NextDeadline > now) return [];
        NextDeadline = now + Interval;
        var left = others.ToList();
        var peers = new List<NodeId>();
        while (left.Count > 0 && peers.Count < PeersMax)
        {
            var at = (int)_rng.Below(left.Count);
            peers.Add(left[at]);
            left.RemoveAt(at);
        }

        return peers;
    }

    /// <summary>The views for the next message: this manager's own, and as many others as fit, in
    /// turn.</summary>
    /// <param name="views">By manager.</param>
    /// <returns>By manager.</returns>
    public IReadOnlyList<ManagerLocalView> Choose(NodeId self, IReadOnlyList<ManagerLocalView> views)
    {
        var chosen = views.Where(view => view.Manager == self).ToList();
        var workers = chosen.Sum(view => view.Workers.Count);
        var turn = views.Where(view => view.Manager != self)
            .OrderBy(view => _toldLast is { } last && view.Manager <= last);
        foreach (var view in turn)
        {
            workers += view.Workers.Count;
            if (workers > WorkersMax || chosen.Count == ViewsMax) break;
            chosen.Add(view);
            _toldLast = view.Manager;
        }

        return [.. chosen.OrderBy(view => view.Manager)];
    }
}
