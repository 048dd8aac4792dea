using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A rule about what nodes agree on, some time after the world has healed.</summary>
public abstract class HealedAgreement(string name, CheckerViews views, Duration bound) : Checker(name, views)
{
    // A run can outlast the bound. Nodes then need this long to agree on what has just happened.
    private static readonly Duration Grace = Duration.FromSeconds(2);

    private Instant? _disagreeSince;

    /// <inheritdoc/>
    public sealed override bool IsAtRest
    {
        get
        {
            if (SinceHealed < Duration.Zero) return true;
            _disagreeSince = Disagreement() is null ? null : _disagreeSince ?? World.Now;
            return _disagreeSince is not { } since || (SinceHealed >= bound && World.Now - since >= Grace);
        }
    }

    private Duration SinceHealed => World.Now - World.Faults.AllUpAt;

    public sealed override void OnEnd()
    {
        Require(SinceHealed < bound || Disagreement() is null,
            $"the world healed at {World.Faults.AllUpAt}, and still {Disagreement()}");
    }

    /// <summary>A disagreement as text; null if there is none.</summary>
    protected abstract string? Disagreement();
}
