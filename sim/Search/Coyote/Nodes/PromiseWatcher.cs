using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Search.Monitors;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>Tells Coyote's monitors what clients and targets see of a cluster. It judges nothing.</summary>
internal sealed class PromiseWatcher(Promises promises)
    : Checker("promises", CheckerViews.Sent | CheckerViews.Effects)
{
    private readonly Dictionary<JobId, string> _fileNames = [];
    private readonly Dictionary<ClientRequest, string> _requests = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<string> _submitted = [];
    private readonly HashSet<string> _answered = [];

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is not ClientRequest.SubmitJob { Spec.Name: var name } submit) return;
        // Each request needs some answer, and its key a final one.
        promises.Tell(new SubmissionIsAnswered.Submitted(_requests[request] = $"request {requestId}"));
        if (_submitted.Add(KeyOf(name))) promises.Tell(new SubmissionIsAnswered.Submitted(KeyOf(name)));
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is ClientRequest.SubmitJob submit) OnAnswered(submit, response);
        if (response is not ClientResponse.Status { Job: { IsTerminal: true } job }) return;
        promises.Tell(new JobEndsOnce.Ended(job.Id, job.State, job.Reason));
        promises.Tell(new JobEnds.Ended(job.Id));
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.ReserveSlot reserve) _fileNames[reserve.Slot.Job] = reserve.Spec.Name;
    }

    /// <summary>A gate's log must tell the end that clients see. But only an answer ends a wait.</summary>
    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobEnded ended })
            promises.Tell(new JobEndsOnce.Ended(ended.Job, ended.State, ended.Reason));
    }

    public override void OnProcessStarted(SimProcess process)
    {
        // The steps before and after a load are jobs of their own.
        if (process.Workflow.IsOnce) return;
        var job = process.Attempt.Slot.Job;
        var name = _fileNames[job];
        if (IsRemembered(name)) promises.Tell(new KeyHasOneJob.Started(KeyOf(name), job));
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (process.Machine is not null
            && World.Clients.Accepted.TryGetValue(process.Attempt.Slot.Job, out var job))
            promises.Tell(new LoadKeepsTotal.Ended(job.Spec, process));
    }

    private void OnAnswered(ClientRequest.SubmitJob submit, ClientResponse response)
    {
        // Every file is valid and fits, so these are no answers.
        if (response is ClientResponse.Rejected or ClientResponse.Invalid) return;
        promises.Tell(new SubmissionIsAnswered.Answered(_requests[submit]));
        var (file, job) = (submit.Spec.Name, (response as ClientResponse.Accepted)?.Job);
        if (job is { } accepted) promises.Tell(new JobEnds.Accepted(accepted));
        if (job is not null && IsRemembered(file))
            promises.Tell(new KeyHasOneAnswer.Answered(KeyOf(file), file, job));
        // A client with a key asks until it knows what became of it.
        var isTold = job is not null || submit.Key is null
            || response is ClientResponse.KeyReused or ClientResponse.KeyExpired;
        if (isTold && _answered.Add(KeyOf(file)))
            promises.Tell(new SubmissionIsAnswered.Answered(KeyOf(file)));
    }

    private PlannedOperation.Submit SubmissionOf(string file) =>
        World.Plan.Operations.OfType<PlannedOperation.Submit>()
        .First(submit => submit.Job.Name == file || submit.Job.Other.Name == file);

    private string KeyOf(string file) => SubmissionOf(file).Key ?? file;

    /// <summary>Gates forget a key without a sequence after twice its time to live. A full index forgets any
    /// key; <c>one-job-per-key</c> judges that.</summary>
    private bool IsRemembered(string file)
    {
        var settings = World.Plan.Options.Gate.Idempotency;
        // Each ledger group has its share of the index.
        var room = settings.MaxEntries / World.Plan.Topology.LedgerGroups;
        if (room < World.Plan.Operations.Count) return false;
        return !IdempotencyKey.TryParse(SubmissionOf(file).Key, out var key)
            || key.TryGetSequence(out _, out _)
            || World.Now < Instant.Zero + (settings.CommittedTtl * 2);
    }
}
