namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Liveness, AD-41: a workload that stays over its budget is stopped.</summary>
internal sealed class ExcessIsStopped : Promise
{
    public sealed class Rose() : Fact<ExcessIsStopped>("the workload goes over its budget");

    public sealed class Fell() : Fact<ExcessIsStopped>("the workload falls below its budget");

    public sealed class Ended() : Fact<ExcessIsStopped>("the workload has ended");

    [Start]
    [Cold]
    [OnEventGotoState(typeof(Rose), typeof(OverBudget))]
    [OnEventGotoState(typeof(Ended), typeof(Stopped))]
    private sealed class WithinBudget : State;

    [Hot]
    [OnEventGotoState(typeof(Fell), typeof(WithinBudget))]
    [OnEventGotoState(typeof(Ended), typeof(Stopped))]
    private sealed class OverBudget : State;

    [Cold]
    private sealed class Stopped : State;
}
