using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Retries never exceed the budget of the job or the limit of the workflow, over all datacenters,
/// whatever fails. No workflow fails for good before that. The limits follow from the submission and the
/// gates' settings.</summary>
public sealed class RetryBudgets() : Checker("retry-budget", CheckerViews.Effects | CheckerViews.Sent)
{
    private readonly SortedMap<JobId, JobRetries> _jobs = [];

    private readonly SortedKeys<AttemptKey> _handedOver = [];

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.AttemptFinished { Outcome.IsHandedOver: true } finished)
            _handedOver.Add(finished.Attempt);
        if (message is Message.SlotFinished { Outcome.State: SlotState.Failed } slot) IsUsedUp(slot);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.RetryGranted granted }) Count(granted.Attempt);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        if (process.Attempt.Attempt > 1) Count(process.Attempt);
    }

    /// <summary>With several datacenters, gates may have counted a retry that is not granted yet.</summary>
    private void IsUsedUp(Message.SlotFinished slot)
    {
        if (RetriesOf(slot.Slot.Job) is not { HasOneSlot: true, Terms: var terms }) return;
        var results = slot.Outcome.Workflows;
        foreach (var result in results.Where(one => one.Outcome.State == AttemptState.Failed))
        {
            var last = new AttemptKey(slot.Slot, result.Workflow, result.Attempts);
            // Tools, and steps before and after the load, are not repeated once they have run.
            if (World.Processes.Of(last) is not [{ ExitCode: SimProcess.Failed, IsStopped: false } process]
                || process is { Workflow.IsOnce: true } or { Workflow.Tool: not null, Load.Requests: > 0 })
                continue;
            Require(
                result.Attempts > terms.RetryBudgetPerWorkflow
                    || results.Sum(one => Math.Max(0, one.Attempts - 1)) >= terms.RetryBudget,
                $"{last} fails for good, although its job has retries left: {result.Outcome.Reason}");
        }
    }

    // A running job is in the ledger of the gate that started it.
    private JobRetries? RetriesOf(JobId id) => _jobs.GetValueOrDefault(id)
        ?? World.Hosts.Select(host => Find(host, id)).OfType<LedgerJob>().Select(Take).FirstOrDefault();

    private void Count(AttemptKey attempt)
    {
        if (RetriesOf(attempt.Slot.Job) is not { } job) return;
        var excess = job.Tally.Count(RetryTally.WithoutHandovers(attempt, _handedOver));
        Require(excess is null, $"{excess}");
    }

    /// <summary>Starts to count the retries of a job.</summary>
    public JobRetries Take(LedgerJob job)
    {
        var retries = new JobRetries(
            TermsOf(job), job is { Slots.Count: 1, Once: null, Spec.Datacenters.MovesOnLoss: false });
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
    public sealed record JobRetries(JobTerms Terms, bool HasOneSlot)
    {
        public RetryTally Tally { get; } = new(Terms.RetryBudget, Terms.RetryBudgetPerWorkflow);
    }
}
