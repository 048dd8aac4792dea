using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Tells whether this manager hears fewer workers than another one. Then the fault is on its side of
/// the network, and it should not lead.</summary>
[Fingerprinted]
internal sealed partial class WorkerReach
{
    // A worker that comes or goes does so for all managers at nearly the same time.
    private static readonly Duration LastsMin = Duration.FromSeconds(1);

    // A few rounds of gossip. A manager that has fallen silent is no better choice.
    private static readonly Duration KnownFor = Duration.FromSeconds(10);

    private readonly SortedMap<NodeId, Lack> _lacks = [];

    /// <summary>Another manager has told how many workers it hears.</summary>
    public void Compare(NodeId manager, int others, int own, Instant now)
    {
        var goesOn = _lacks.TryGetValue(manager, out var known) && now - known.At <= KnownFor;
        if (own < others) _lacks[manager] = new Lack(own, others, goesOn ? known.Since : now, now);
        else _lacks.Remove(manager);
    }

    /// <summary>In words; null if this manager hears as many workers as any other.</summary>
    public string? LackAt(Instant now)
    {
        foreach (var (manager, lack) in _lacks)
            if (lack.At - lack.Since >= LastsMin && now - lack.At <= KnownFor)
                return $"it hears {lack.Own} of the {lack.Others} workers that {manager} hears";
        return null;
    }

    private readonly record struct Lack(int Own, int Others, Instant Since, Instant At);
}
