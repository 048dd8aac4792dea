using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Ledgers.Gate;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Retries never exceed the budget of the job or the limit of the workflow, over all datacenters,
/// whatever fails. The limits follow from the submission and the gates' settings.</summary>
public sealed class RetryBudgets() : Checker("retry-budget", CheckerViews.Effects | CheckerViews.Sent)
{
    private readonly SortedMap<JobId, JobRetries> _jobs = [];

    // The attempt after each of these is free.
    private readonly SortedKeys<AttemptKey> _handedOver = [];

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.AttemptFinished { Outcome.IsHandedOver: true } finished)
            _handedOver.Add(finished.Attempt);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.RetryGranted granted }) Count(granted.Attempt);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        if (process.Attempt.Attempt > 1) Count(process.Attempt);
    }

    private void Count(AttemptKey attempt)
    {
        var id = attempt.Slot.Job;
        if (!_jobs.TryGetValue(id, out var job))
        {
            // A running job is in the ledger of the gate that started it.
            if (World.Hosts.Select(host => Find(host, id)).FirstOrDefault(found => found is not null)
                is not { } found)
                return;
            job = Take(found);
        }

        var key = (attempt.Slot.Slot, attempt.Workflow);
        var retries = Enumerable.Range(1, attempt.Attempt - 1)
            .Count(earlier => !_handedOver.Contains(attempt with { Attempt = earlier }));
        job.Retries[key] = Math.Max(job.Retries.GetValueOrDefault(key), retries);
        var ofWorkflow = job.Retries.Where(entry => entry.Key.Workflow == attempt.Workflow)
            .Sum(entry => entry.Value);
        Require(ofWorkflow <= job.Terms.RetryBudgetPerWorkflow,
            $"with {attempt} its workflow has used {ofWorkflow} retries over all datacenters; "
            + $"{job.Terms.RetryBudgetPerWorkflow} are allowed");
        Require(job.Retries.Values.Sum() <= job.Terms.RetryBudget,
            $"with {attempt} {id} has used {job.Retries.Values.Sum()} retries; "
            + $"{job.Terms.RetryBudget} are allowed");
    }

    /// <summary>Starts to count the retries of a job.</summary>
    public JobRetries Take(LedgerJob job)
    {
        var retries = new JobRetries(TermsOf(job));
        _jobs.Add(job.Id, retries);
        return retries;
    }

    /// <summary>The job's limits, computed here again from the submission and the settings, because the
    /// gates' computation is what is tested.</summary>
    private JobTerms TermsOf(LedgerJob job)
    {
        var config = World.Plan.Options.Gate.RetryBudget;
        var total = Math.Min(job.Spec.RetryBudget ?? config.Default, config.Max);
        var each = Math.Min(
            Math.Min(job.Spec.RetryBudgetPerWorkflow ?? config.PerWorkflowDefault, config.PerWorkflowMax),
            total);
        Require(job.Terms.RetryBudget == total && job.Terms.RetryBudgetPerWorkflow == each,
            $"{job.Id} is entitled to {job.Terms}; {total} retries and {each} a workflow are right");
        return job.Terms;
    }

    private static LedgerJob? Find(SimHost host, JobId id) =>
        host.Node is GateNode gate && gate.Ledger.TryGet(id, out var job) ? job : null;

    /// <summary>The retry limits of a job, and its used retries.</summary>
    public sealed record JobRetries(JobTerms Terms)
    {
        /// <summary>By slot and workflow.</summary>
        public SortedMap<(int Slot, int Workflow), int> Retries { get; } = [];
    }
}
