using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

public enum TrackerVerdict : byte
{
    Accepted,

    /// <summary>Not newer than the known state, which is still valid.</summary>
    Stale,

    /// <summary>It was on its way for too long.</summary>
    Expired,

    /// <summary>Too many nodes are known.</summary>
    Overloaded,
}

/// <summary>The newest state of each node, while it is valid.</summary>
/// <remarks>The age is measured with the keeper's clock, plus the reported time that the state was on its
/// way.</remarks>
/// <param name="staleness">How long a state is valid.</param>
/// <param name="nodesMax">Limit for the nodes.</param>
[Fingerprinted]
public sealed partial class NodeHealthTracker<T>(Duration staleness, int nodesMax)
    where T : class
{
    private readonly SortedMap<NodeId, Known> _known = [];

    public int Count => _known.Count;

    /// <summary>Takes a state.</summary>
    /// <param name="age">Age of the state when it arrived.</param>
    public TrackerVerdict Observe(
        NodeId node, StateVersion version, T state, Instant now, Duration age = default)
    {
        if (age > staleness) return TrackerVerdict.Expired;
        if (_known.TryGetValue(node, out var known))
        {
            // A node that lost its disk counts its starts anew. An expired state does not block its new one.
            if (version <= known.Version && IsFresh(known, now)) return TrackerVerdict.Stale;
        }
        else if (_known.Count >= nodesMax)
        {
            return TrackerVerdict.Overloaded;
        }

        _known[node] = new Known(version, state, now - age);
        return TrackerVerdict.Accepted;
    }

    /// <summary>The node's newest state, if it is valid.</summary>
    public bool TryGet(NodeId node, Instant now, [NotNullWhen(true)] out T? state)
    {
        state = _known.TryGetValue(node, out var known) && IsFresh(known, now) ? known.State : null;
        return state is not null;
    }

    /// <summary>All valid states with their version and age, by node.</summary>
    public IEnumerable<(NodeId Node, StateVersion Version, T State, Duration Age)> Fresh(Instant now)
    {
        foreach (var (node, known) in _known)
            if (IsFresh(known, now)) yield return (node, known.Version, known.State, now - known.At);
    }

    public void Forget(NodeId node) => _known.Remove(node);

    /// <summary>Removes expired states and returns their number.</summary>
    public int Expire(Instant now)
    {
        var old = _known.Where(known => !IsFresh(known.Value, now)).Select(known => known.Key).ToList();
        foreach (var node in old) _known.Remove(node);
        return old.Count;
    }

    public void CheckInvariants() => Invariant.Holds(_known.Count <= nodesMax);

    private bool IsFresh(in Known known, Instant now) => now - known.At <= staleness;

    /// <param name="At">When the state was measured, by this node's clock.</param>
    private readonly record struct Known(StateVersion Version, T State, Instant At);
}
