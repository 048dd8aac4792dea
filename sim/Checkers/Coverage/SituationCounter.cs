using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers.Coverage;

/// <summary>Watches a run as a checker does, but only counts the situations that it meets.</summary>
public abstract class SituationCounter(string name, CheckerViews views) : Checker(name, views)
{
    public sealed override bool IsRule => false;
}
