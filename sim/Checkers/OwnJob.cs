using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>At most one command takes a job for its own. A command that is alone with its key does so while
/// the load runs, whichever answers were lost.</summary>
public sealed class OwnJob() : Checker("own-job", CheckerViews.None)
{
    private readonly Dictionary<(string? Owner, IdempotencyKey Key), HashSet<string?>> _submitters = [];
    private readonly Dictionary<JobId, string> _owners = [];

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is not ClientRequest.SubmitJob { Key: { } key } submit) return;
        _submitters.TryAdd((submit.Owner, key), []);
        _submitters[(submit.Owner, key)].Add(submit.Spec.Submitter);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is not ClientRequest.SubmitJob { Key: { } key, Spec: var spec, Owner: var owner }
            || spec.Submitter is not { } submitter
            || response is not ClientResponse.Accepted accepted) return;
        var (job, isOwn) = (accepted.Job, !accepted.For(spec).WasDuplicate);
        if (isOwn && !_owners.TryAdd(job, submitter))
            Require(_owners[job] == submitter,
                $"{submitter} and {_owners[job]} both take {job} for their own");
        // An earlier release does not store who has submitted a job.
        if (isOwn || _submitters[(owner, key)].Count > 1 || HasOlderBuild(Instant.Zero)) return;
        var isRunning = World.Topology.Datacenters
            .Any(datacenter => World.Processes.Of(job, datacenter.Name).Any(process => process.IsRunning));
        Require(!isRunning, $"only {submitter} has used {key}, and is told that another one has made {job}");
    }
}
