using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Ports;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>Which process has the id of each worker that is connected here. <see cref="IdHolder"/> decides
/// whether another one gets it.</summary>
internal sealed class WorkerIds(TransportContext context)
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(50);

    private readonly object _gate = new();
    private readonly Dictionary<NodeId, Holder> _holders = [];

    /// <summary>The address of another running worker with the id of this peer; null if there is
    /// none.</summary>
    public async Task<string?> FindOtherAsync(Hello peer, CancellationToken cancellation)
    {
        var (began, lease) = (context.Time.GetTimestamp(), context.Options.WorkerLease);
        while (true)
        {
            lock (_gate)
            {
                if (!_holders.TryGetValue(peer.Node, out var holder)) return null;
                var waited = context.Time.GetElapsedTime(began).ToDuration();
                var verdict = new IdHolder(holder.Boot, holder.SilentFor, holder.IsContested)
                    .Judge(peer.Boot, waited, context.Options.Link.SilenceMax, lease);
                if (verdict == IdVerdict.Free) return null;
                if (verdict == IdVerdict.Taken)
                {
                    _holders[peer.Node] = holder with { IsContested = true };
                    return holder.Address;
                }
            }

            await Task.Delay(LookInterval, context.Time, cancellation);
        }
    }

    public void OnConnected(Hello peer, string address, PeerSession session)
    {
        if (peer.Role != NodeRole.Worker) return;
        lock (_gate)
        {
            var isContested = _holders.GetValueOrDefault(peer.Node) is { IsContested: true } known
                && known.Boot == peer.Boot;
            _holders[peer.Node] = new Holder(peer.Boot, address, session, isContested);
        }
    }

    /// <param name="hasLeft">Whether the worker closed the connection. If not, it may still run.</param>
    public void OnDisconnected(NodeId peer, PeerSession session, bool hasLeft)
    {
        lock (_gate)
        {
            if (!_holders.TryGetValue(peer, out var holder) || holder.Session != session) return;
            if (hasLeft || !holder.IsContested)
            {
                _holders.Remove(peer);
                return;
            }

            // This one is kept, so make room: those that were kept earlier may be over.
            foreach (var (id, other) in _holders)
                if (other.IsContested && other.SilentFor >= context.Options.WorkerLease) _holders.Remove(id);
        }
    }

    private sealed record Holder(BootId Boot, string Address, PeerSession Session, bool IsContested)
    {
        public Duration SilentFor => Session.SilentFor.ToDuration();
    }
}
