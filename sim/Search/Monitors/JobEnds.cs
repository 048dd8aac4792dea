using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Liveness, AD-44: every accepted job ends.</summary>
internal sealed class JobEnds : Promise
{
    private readonly HashSet<JobId> _accepted = [];

    // A job can end before its client hears of it.
    private readonly HashSet<JobId> _ended = [];

    private void OnChanged(Event fact)
    {
        if (fact is Accepted accepted) _accepted.Add(accepted.Job);
        if (fact is Ended ended) _ended.Add(ended.Job);
        if (_accepted.IsSubsetOf(_ended)) RaiseGotoStateEvent<AllEnded>();
        else RaiseGotoStateEvent<EndIsOwed>();
    }

    public sealed class Accepted(JobId job) : Fact<JobEnds>($"{job} is accepted")
    {
        public JobId Job => job;
    }

    public sealed class Ended(JobId job) : Fact<JobEnds>($"{job} has ended")
    {
        public JobId Job => job;
    }

    [Start]
    [Cold]
    [OnEventDoAction(typeof(Accepted), nameof(OnChanged))]
    [OnEventDoAction(typeof(Ended), nameof(OnChanged))]
    private sealed class AllEnded : State;

    [Hot]
    [OnEventDoAction(typeof(Accepted), nameof(OnChanged))]
    [OnEventDoAction(typeof(Ended), nameof(OnChanged))]
    private sealed class EndIsOwed : State;
}
