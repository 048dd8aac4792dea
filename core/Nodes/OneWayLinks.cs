using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>Notices nodes whose heartbeats arrive, but that do not get the answers.</summary>
/// <param name="silenceMax">How long they may miss answers.</param>
[Fingerprinted]
internal sealed partial class OneWayLinks(Duration silenceMax)
{
    // The nodes whose heartbeats have missed their answers without a break.
    private readonly SortedMap<NodeId, (Instant Since, Instant Last)> _missing = [];

    /// <summary>Takes a heartbeat that will be answered, and tells whether the link works only one way. Time
    /// in which no answers were sent does not count.</summary>
    public bool IsOneWay(NodeId from, bool missesAnswers, Instant now)
    {
        var goesOn = _missing.Remove(from, out var known) && now - known.Last <= silenceMax;
        if (!missesAnswers) return false;

        var since = goesOn ? known.Since : now;
        _missing.Add(from, (since, now));
        return now - since > silenceMax;
    }

    public void Forget(NodeId node) => _missing.Remove(node);
}
