using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Safety, AD-44: everybody who sees the end of a job sees the same one.</summary>
internal sealed class JobEndsOnce : Promise
{
    private readonly Dictionary<JobId, Ended> _first = [];

    private void OnEnded(Event fact)
    {
        var end = (Ended)fact;
        _first.TryAdd(end.Job, end);
        Require(_first[end.Job].How == end.How, $"{end}; before, {_first[end.Job]}");
    }

    public sealed class Ended(JobId job, JobState state, string reason)
        : Fact<JobEndsOnce>($"{job} is {state} ({reason})")
    {
        public JobId Job => job;

        public (JobState State, string Reason) How => (state, reason);
    }

    [Start]
    [OnEventDoAction(typeof(Ended), nameof(OnEnded))]
    private sealed class Watching : State;
}
