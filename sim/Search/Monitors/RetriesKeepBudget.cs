using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Safety, AD-44: all datacenters together start no more retries than the job and each workflow
/// may have. A part that moves after a loss counts as a retry of the job.</summary>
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

    private void OnMoved(Event fact)
    {
        var (from, total, cap) = ((Moved)fact).What;
        _jobs.TryAdd(from.Job, new RetryTally(total, cap));
        var excess = _jobs[from.Job].CountMove(from);
        Require(excess is null, $"{excess}");
    }

    /// <summary>The part of a lost slot goes on elsewhere.</summary>
    public sealed class Moved(SlotKey from, int total, int cap)
        : Fact<RetriesKeepBudget>($"the part of {from} moves, and uses a retry of {total}")
    {
        public (SlotKey From, int Total, int Cap) What => (from, total, cap);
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
    [OnEventDoAction(typeof(Moved), nameof(OnMoved))]
    private sealed class Watching : State;
}
