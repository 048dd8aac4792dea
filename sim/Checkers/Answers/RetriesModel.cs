using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Answers;

namespace Hyperscale.Det.Sim.Checkers.Answers;

/// <summary>The retries that a job may use and has used, from its file and the gates' settings.</summary>
internal sealed class RetriesModel
{
    private readonly JobHistory _history;

    public RetriesModel(JobSpec job, RetryBudgetConfig settings, JobHistory history)
    {
        _history = history;
        Budget = Math.Min(job.RetryBudget ?? settings.Default, settings.Max);
        var ofWorkflow = job.RetryBudgetPerWorkflow ?? settings.PerWorkflowDefault;
        WorkflowBudget = Math.Min(Budget, Math.Min(ofWorkflow, settings.PerWorkflowMax));
    }

    public int Budget { get; }

    public int WorkflowBudget { get; }

    private IEnumerable<AttemptKey> Started => _history.ListRetries();

    /// <summary>The budget that the started retries exceed; null if they keep both.</summary>
    public string? FindExcess()
    {
        var started = Started.ToList();
        if (started.Count > Budget) return $"has started {started.Count} retries; {Budget} are allowed";
        return started.CountBy(one => one.Workflow).FirstOrDefault(one => one.Value > WorkflowBudget)
            is (var workflow, > 0 and var count)
            ? $"has started {count} retries of w{workflow}; {WorkflowBudget} are allowed"
            : null;
    }

    /// <summary>A move costs a retry, unless its workers handed all its load over.</summary>
    public Interval CountUsed(JobStatus job)
    {
        var moves = job.Slots.Where(slot => slot.Moved is not null).Select(slot => slot.Moved!.From).ToList();
        var paid = moves.Count(from => _history[_history.FindKey(job.Id, from)].Finished?.Workflows
            .All(one => one.Outcome is not { State: AttemptState.Lost, IsHandedOver: false }) != true);
        // What starts after the job's end is not in its result.
        var inTime = Started.Count(one => _history[one].OfferedAt < _history.EndedAt);
        return new Interval(inTime + paid, Math.Min(Budget, CountAtMost(_ => true) + moves.Count));
    }

    /// <summary>Whether the gates may have had no retry left for this workflow.</summary>
    public bool MayDeny(SlotKey slot, int workflow, JobStatus job)
    {
        // Managers can store an attempt, and lose it before any of them has sent it.
        var own = Math.Max(Started.Count(IsOwn), _history.Granted.Count(IsOwn));
        return own + CountAtMost(one => !IsOwn(one)) + job.Slots.Count - job.Spec.Datacenters.Count >= Budget
            || own + CountAtMost(one => !IsOwn(one) && one.Workflow == workflow) >= WorkflowBudget;

        bool IsOwn(AttemptKey attempt) => attempt.Slot == slot && attempt.Workflow == workflow;
    }

    // The gates count a retry before they grant it, and it stays counted if it is never used.
    private int CountAtMost(Func<AttemptKey, bool> counts) => new[] { Started, _history.Asked }
        .SelectMany(retries => retries.Where(counts).CountBy(one => (one.Slot, one.Workflow)))
        .GroupBy(count => count.Key).Sum(same => same.Max(count => count.Value));
}
