using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A rule about what nodes agree on, some time after the world has healed.</summary>
public abstract class HealedAgreement(string name, CheckerViews views, Duration bound) : Checker(name, views)
{
    /// <inheritdoc/>
    public sealed override bool IsAtRest =>
        SinceHealed < Duration.Zero || SinceHealed >= bound || Disagreement() is null;

    private Duration SinceHealed => World.Now - World.Faults.AllUpAt;

    public sealed override void OnEnd()
    {
        Require(SinceHealed < bound || Disagreement() is null,
            $"the world healed at {World.Plan.FaultsEnd}, and still {Disagreement()}");
    }

    /// <summary>A disagreement as text; null if there is none.</summary>
    protected abstract string? Disagreement();
}
