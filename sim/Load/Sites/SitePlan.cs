using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Sites;

/// <summary>How the application behind the servers behaves.</summary>
/// <param name="Seed">Draws the contents of its responses.</param>
/// <param name="SessionMs">How long a login lasts; 0 for ever.</param>
/// <param name="FailedLoginPercent">How many logins it refuses.</param>
/// <param name="ErrorPercent">How many of the other requests get status 500.</param>
/// <param name="CacheMissMs">How much longer a page takes that is not in the cache.</param>
internal sealed record SitePlan(
    ulong Seed, int SessionMs = 0, int FailedLoginPercent = 0, int ErrorPercent = 0, int CacheMissMs = 0)
{
    public static SitePlan Draw(ulong seed)
    {
        var rng = Rng.Stream(seed, "site");
        return new SitePlan(
            seed,
            rng.Pick([0, 0, 300, 800, 2000]),
            rng.Pick([0, 0, 0, 0, 0, 10, 50, 100]),
            rng.Pick([0, 0, 0, 0, 2, 20]),
            rng.Pick([0, 20, 80]));
    }

    /// <summary>The same site with one trouble less.</summary>
    public IEnumerable<SitePlan> Smaller() => new[]
    {
        this with { SessionMs = 0 },
        this with { FailedLoginPercent = 0 },
        this with { ErrorPercent = 0 },
        this with { CacheMissMs = 0 },
    }.Where(plan => plan != this);
}
