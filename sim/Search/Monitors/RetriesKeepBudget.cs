using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Safety, AD-44: all datacenters together start no more retries than the job and each workflow
/// may have.</summary>
internal sealed class RetriesKeepBudget : Promise
{
    private readonly Dictionary<JobId, RetryTally> _jobs = [];

    private void OnStarted(Event fact)
    {
        var (attempt, total, cap) = ((Started)fact).What;
        _jobs.TryAdd(attempt.Slot.Job, new RetryTally(total, cap));
        var excess = _jobs[attempt.Slot.Job].Count(attempt);
        Require(excess is null, $"{excess}");
    }

    /// <param name="attempt">Numbered without its handovers.</param>
    /// <param name="total">The job's budget.</param>
    /// <param name="cap">The limit of each workflow.</param>
    public sealed class Started(AttemptKey attempt, int total, int cap)
        : Fact<RetriesKeepBudget>($"{attempt} uses a retry of {total}, with {cap} for each workflow")
    {
        public (AttemptKey Attempt, int Total, int Cap) What => (attempt, total, cap);
    }

    [Start]
    [OnEventDoAction(typeof(Started), nameof(OnStarted))]
    private sealed class Watching : State;
}
