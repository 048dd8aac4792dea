namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Liveness, AD-41: when nothing changes any more, all managers and gates know the same.</summary>
internal sealed class GossipConverges : Promise
{
    public sealed class Differs(string how) : Fact<GossipConverges>(how);

    public sealed class Agrees() : Fact<GossipConverges>("all know the same");

    [Start]
    [Cold]
    [OnEventGotoState(typeof(Differs), typeof(Apart))]
    [IgnoreEvents(typeof(Agrees))]
    private sealed class Converged : State;

    [Hot]
    [OnEventGotoState(typeof(Agrees), typeof(Converged))]
    [IgnoreEvents(typeof(Differs))]
    private sealed class Apart : State;
}
