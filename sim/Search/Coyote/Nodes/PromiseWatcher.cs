using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Search.Monitors;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>Tells Coyote's monitors what clients and targets see of a cluster. It judges nothing.</summary>
internal sealed class PromiseWatcher(Promises promises)
    : Checker("promises", CheckerViews.Steps | CheckerViews.Sent | CheckerViews.Effects)
{
    private readonly Dictionary<JobId, Message.ReserveSlot> _jobs = [];
    private readonly Dictionary<ClientRequest, string> _requests = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<string> _submitted = [];
    private readonly HashSet<string> _answered = [];
    private readonly Dictionary<string, JobSpec> _files = [];
    private readonly RetryWatcher _retries = new(promises);
    private readonly Dictionary<AttemptKey, bool> _isStartOwed = [];
    private readonly HashSet<JobId> _cancelled = [];

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is ClientRequest.CancelJob cancel && _cancelled.Add(cancel.Job))
            SettleRetries(attempt => attempt.Slot.Job == cancel.Job, "is cancelled");
        if (request is not ClientRequest.SubmitJob { Spec.Name: var name } submit) return;
        _files[name] = submit.Spec;
        // Each request needs some answer, and its key a final one.
        promises.Tell(new SubmissionIsAnswered.Submitted(_requests[request] = $"request {requestId}"));
        if (_submitted.Add(KeyOf(name))) promises.Tell(new SubmissionIsAnswered.Submitted(KeyOf(name)));
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is ClientRequest.SubmitJob submit) OnAnswered(submit, response);
        if (response is ClientResponse.Status { Job: { IsTerminal: true } job })
            OnJobEnded(job.Id, job.State, job.Reason);
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is NodeInput.StopAsked) _retries.OnStopAsked(host);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.ReserveSlot reserve) _jobs[reserve.Slot.Job] = reserve;
        if (message is Message.StartAttempt { Attempt: { Attempt: > 1 } started })
        {
            SettleRetries(attempt => attempt == started, "starts");
            _isStartOwed[started] = false;
        }

        if (message is Message.SlotFinished { Outcome.State: SlotState.Failed } failed)
            SettleRetries(attempt => attempt.Slot == failed.Slot, "ends with its slot");
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobEnded ended })
            OnJobEnded(ended.Job, ended.State, ended.Reason);
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.RetryGranted { Attempt: var granted } }
            && !MayEndEarly(granted.Slot.Job) && _isStartOwed.TryAdd(granted, true))
            promises.Tell(new GrantedRetryStarts.Granted(granted));
    }

    public override void OnProcessStarted(SimProcess process)
    {
        // The steps before and after a load are jobs of their own.
        if (process.Workflow.IsOnce) return;
        var job = process.Attempt.Slot.Job;
        var name = _jobs[job].Spec.Name;
        if (IsRemembered(name)) promises.Tell(new KeyHasOneJob.Started(KeyOf(name), job));
        _retries.OnStarted(process, _files[name]);
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (process.Machine is not null
            && World.Clients.Accepted.TryGetValue(process.Attempt.Slot.Job, out var job))
            promises.Tell(new LoadKeepsTotal.Ended(job.Spec, process));
    }

    private void OnAnswered(ClientRequest.SubmitJob submit, ClientResponse response)
    {
        promises.Tell(new SubmissionIsAnswered.Answered(_requests[submit]));
        var (file, job) = (submit.Spec.Name, (response as ClientResponse.Accepted)?.Job);
        if (job is { } accepted) promises.Tell(new JobEnds.Accepted(accepted));
        var isFinal = response is ClientResponse.Accepted or ClientResponse.Rejected;
        if (isFinal && IsRemembered(file))
            promises.Tell(new KeyHasOneAnswer.Answered(KeyOf(file), file, job));
        // A client with a key asks until it knows what became of it.
        var isTold = isFinal || submit.Key is null
            || response is ClientResponse.KeyReused or ClientResponse.KeyExpired;
        if (isTold && _answered.Add(KeyOf(file)))
            promises.Tell(new SubmissionIsAnswered.Answered(KeyOf(file)));
    }

    private void OnJobEnded(JobId job, JobState state, string reason)
    {
        promises.Tell(new JobEndsOnce.Ended(job, state, reason));
        promises.Tell(new JobEnds.Ended(job));
    }

    private void SettleRetries(Func<AttemptKey, bool> isMeant, string how)
    {
        foreach (var attempt in _isStartOwed.Keys.Where(one => _isStartOwed[one] && isMeant(one)).ToList())
        {
            _isStartOwed[attempt] = false;
            promises.Tell(new GrantedRetryStarts.Settled(attempt, how));
        }
    }

    private bool MayEndEarly(JobId job) =>
        _cancelled.Contains(job) || _jobs[job].Spec.BestEffort is not null
            || World.Plan.Options.Workload.HasLoadMachines;

    private PlannedOperation.Submit SubmissionOf(string file) =>
        World.Plan.Operations.OfType<PlannedOperation.Submit>()
        .First(submit => submit.Job.Name == file || submit.Job.Other.Name == file);

    private string KeyOf(string file) => SubmissionOf(file).Key ?? file;

    /// <summary>Gates forget a key without a sequence after twice its time to live.</summary>
    private bool IsRemembered(string file) =>
        !IdempotencyKey.TryParse(SubmissionOf(file).Key, out var key) || key.TryGetSequence(out _, out _)
        || World.Now < Instant.Zero + (World.Plan.Options.Gate.Idempotency.CommittedTtl * 2);
}
