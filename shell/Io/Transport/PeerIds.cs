using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Ports;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>Which process has the id of each peer that is connected here. <see cref="IdHolder"/> decides
/// whether another one gets it.</summary>
internal sealed class PeerIds(TransportContext context)
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(50);

    private readonly object _gate = new();
    private readonly Dictionary<NodeId, Holder> _holders = [];

    /// <summary>The address of another running process with the id of this peer; null if there is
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
                var verdict = new IdHolder(holder.Hello, holder.SilentFor, holder.IsContested)
                    .Judge(peer, waited, context.Options.Link.SilenceMax, lease);
                if (verdict == IdVerdict.Free) return null;
                if (verdict == IdVerdict.Taken)
                {
                    holder.IsContested = true;
                    return holder.Address;
                }
            }

            await Task.Delay(LookInterval, context.Time, cancellation);
        }
    }

    /// <summary>Ends the connections of any other process with the peer's id.</summary>
    public void OnConnected(Hello peer, string address, PeerSession session)
    {
        if (peer.Role == NodeRole.Client) return;
        List<PeerSession> displaced = [];
        lock (_gate)
        {
            if (!_holders.TryGetValue(peer.Node, out var holder) || !holder.Hello.IsOfProcess(peer))
            {
                displaced.AddRange(holder?.Sessions ?? []);
                _holders[peer.Node] = holder = new Holder(peer, address);
            }

            holder.Sessions.Add(session);
        }

        foreach (var other in displaced) other.End();
    }

    /// <param name="hasLeft">Whether the peer closed the connection. If not, it may still run.</param>
    public void OnDisconnected(NodeId peer, PeerSession session, bool hasLeft)
    {
        lock (_gate)
        {
            if (!_holders.TryGetValue(peer, out var holder) || !holder.Sessions.Remove(session)) return;
            holder.Ended = session;
            if (holder.Sessions.Count > 0) return;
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

    private sealed class Holder(Hello hello, string address)
    {
        public Hello Hello => hello;

        public string Address => address;

        /// <summary>At most one that each side has opened.</summary>
        public List<PeerSession> Sessions { get; } = [];

        public PeerSession? Ended { get; set; }

        public bool IsContested { get; set; }

        public Duration SilentFor => Sessions.DefaultIfEmpty(Ended!).Min(one => one.SilentFor).ToDuration();
    }
}
