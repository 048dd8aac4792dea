using System.Net;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>Gives the addresses of one name even shares of the connections. All loops share it.</summary>
/// <remarks>A connection goes to the address that has the fewest. One that will be brief takes the next
/// address in turn instead: else a slow server would get less load, which hides that it is slow.</remarks>
/// <param name="firstTurn">Differs between workers, so that they do not all begin at one address.</param>
internal sealed class AddressShares(long firstTurn = 0)
{
    private const long AvoidNanoseconds = 30_000_000_000;

    // A name that has ever new addresses must not fill the memory.
    private const int KnownMax = 1024;

    private readonly Lock _lock = new();
    private readonly Dictionary<IPEndPoint, Share> _shares = [];
    private long _turns;

    /// <summary>Where a connection goes next; null if it has tried all. It counts until
    /// <see cref="Leave"/>.</summary>
    /// <remarks>Addresses of the other family come later, and those that do not answer last.</remarks>
    public IPEndPoint? Take(AddressList addresses, IReadOnlyList<IPEndPoint> tried, bool isBrief, long now)
    {
        lock (_lock)
        {
            if (_shares.Count >= KnownMax) Forget();
            var (all, fewest) = (addresses.Endpoints, int.MaxValue);
            foreach (var endpoint in all.Take(addresses.Preferred))
                if (ShareOf(endpoint) is { IsFailing: false } well) fewest = Math.Min(fewest, well.Open);
            var (best, bestRank) = ((IPEndPoint?)null, (true, true, 0, 0L));
            for (var i = 0; i < all.Count; i++)
            {
                var isOther = i >= addresses.Preferred;
                var endpoint = all[isOther ? i : (int)((firstTurn + i) % addresses.Preferred)];
                if (tried.Contains(endpoint)) continue;
                var share = ShareOf(endpoint);
                // One that refuses has no connection, and must not be everybody's first try for that.
                var open = isBrief ? 0 : share.IsFailing ? fewest : share.Open;
                var rank = (share.AvoidedUntil > now, isOther, open, share.Turn);
                if (best is null || rank.CompareTo(bestRank) < 0) (best, bestRank) = (endpoint, rank);
            }

            if (best is null) return null;
            var taken = ShareOf(best);
            (taken.Open, taken.Turn) = (taken.Open + 1, ++_turns);
            // One connection looks whether it answers again, and the others wait for what that one finds.
            if (taken.AvoidedUntil != 0) taken.AvoidedUntil = now + AvoidNanoseconds;
            return best;
        }
    }

    /// <summary>A connection has ended, or was not made.</summary>
    public void Leave(IPEndPoint endpoint)
    {
        lock (_lock) ShareOf(endpoint).Open--;
    }

    /// <summary>An address did not answer in time.</summary>
    public void Avoid(IPEndPoint endpoint, long now)
    {
        lock (_lock) ShareOf(endpoint).AvoidedUntil = now + AvoidNanoseconds;
    }

    /// <summary>An address has answered, or the system says that it cannot be reached.</summary>
    public void Tell(IPEndPoint endpoint, bool isConnected)
    {
        lock (_lock)
        {
            var share = ShareOf(endpoint);
            share.IsFailing = !isConnected;
            if (isConnected) share.AvoidedUntil = 0;
        }
    }

    private Share ShareOf(IPEndPoint endpoint) =>
        _shares.TryGetValue(endpoint, out var share) ? share : _shares[endpoint] = new Share();

    private void Forget()
    {
        foreach (var (endpoint, share) in _shares)
            if (share.Open == 0) _shares.Remove(endpoint);
    }

    private sealed class Share
    {
        public int Open { get; set; }

        /// <summary>When it was last taken.</summary>
        public long Turn { get; set; }

        public bool IsFailing { get; set; }

        public long AvoidedUntil { get; set; }
    }
}
