using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Verdicts;

/// <summary>A target that makes a known number of items a second, and keeps each in a cache.</summary>
/// <param name="shedsLoad">Whether it answers 503 in place of a long wait.</param>
/// <param name="cache">Lasts from one run to the next.</param>
internal sealed class LimitedSite(int capacity, bool shedsLoad, HashSet<string> cache) : ISite
{
    private static readonly Duration WaitMax = Duration.FromMilliseconds(100);

    private Instant _freeAt;

    /// <summary>How many items came from the cache.</summary>
    public int Hits { get; private set; }

    public SiteResponse Respond(SiteRequest request, Instant now)
    {
        if (request.Target.Split('/')[1] != TrialSite.Item) return TrialSite.Respond(200, Duration.Zero);
        if (!cache.Add(request.Target))
        {
            Hits++;
            return TrialSite.Respond(200, Duration.Zero);
        }

        var start = Instant.Later(_freeAt, now);
        if (capacity == 0 || (shedsLoad && start - now > WaitMax))
            return TrialSite.Respond(503, Duration.Zero);
        _freeAt = start + (Duration.FromSeconds(1) / capacity);
        return TrialSite.Respond(200, _freeAt - now);
    }

    public IReadOnlyList<SitePiece> Reply(SiteRequest handshake, byte[] message, Instant now) => [];
}
