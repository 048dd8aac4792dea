using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Liveness, AD-44: a retry that the job file grants also starts, unless its job may end
/// first.</summary>
internal sealed class GrantedRetryStarts : Promise
{
    private readonly HashSet<AttemptKey> _owed = [];

    private void OnGranted(Event fact)
    {
        _owed.Add(((Granted)fact).Attempt);
        RaiseGotoStateEvent<StartIsOwed>();
    }

    private void OnSettled(Event fact)
    {
        _owed.Remove(((Settled)fact).Attempt);
        if (_owed.Count == 0) RaiseGotoStateEvent<AllStarted>();
    }

    public sealed class Granted(AttemptKey attempt) : Fact<GrantedRetryStarts>($"{attempt} is owed")
    {
        public AttemptKey Attempt => attempt;
    }

    /// <param name="how">Such as "starts".</param>
    public sealed class Settled(AttemptKey attempt, string how) : Fact<GrantedRetryStarts>($"{attempt} {how}")
    {
        public AttemptKey Attempt => attempt;
    }

    [Start]
    [Cold]
    [OnEventDoAction(typeof(Granted), nameof(OnGranted))]
    [IgnoreEvents(typeof(Settled))]
    private sealed class AllStarted : State;

    [Hot]
    [OnEventDoAction(typeof(Granted), nameof(OnGranted))]
    [OnEventDoAction(typeof(Settled), nameof(OnSettled))]
    private sealed class StartIsOwed : State;
}
