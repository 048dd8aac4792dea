using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Protocol;

/// <summary>Decides when a gate or manager stops, because another process keeps its id.</summary>
/// <remarks>One refusal proves little: the other process may be about to end. Two that start together can
/// each be refused somewhere. Their patience differs, so that one of them stays.</remarks>
/// <param name="lease">A silent holder loses the id within this time.</param>
public sealed class IdRefusals(Hello own, Duration lease)
{
    private readonly SortedMap<NodeId, Instant> _since = [];

    private Duration Patience => lease + (lease / 1024 * (long)(own.Process % 1024));

    public void OnAccepted(NodeId peer) => _since.Remove(peer);

    /// <summary>True if this process must stop.</summary>
    public bool OnRefused(NodeId peer, Instant now)
    {
        _since.TryAdd(peer, now);
        return own.Role != NodeRole.Worker && now - _since[peer] >= Patience;
    }
}
