using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A token that may cancel only its own jobs cancels these, and no others.</summary>
/// <remarks>A job belongs to the user who has submitted it, whatever the gates have stored.</remarks>
public sealed class OwnCancels() : Checker("own-cancels", CheckerViews.None)
{
    private readonly SortedMap<JobId, string?> _submitters = [];
    private readonly List<(JobId Job, string Name)> _strangers = [];

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is ClientRequest.CancelJob { OnlyOwner: { } name, Job: var job }
            && _submitters[job] != name)
            _strangers.Add((job, name));
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is ClientRequest.SubmitJob submit && response is ClientResponse.Accepted accepted)
            _submitters.TryAdd(accepted.Job, submit.Owner);
        if (request is not ClientRequest.CancelJob cancel) return;

        var isAllowed = cancel.OnlyOwner is null || cancel.OnlyOwner == _submitters[cancel.Job];
        if (isAllowed)
            Require(response is not ClientResponse.NotOwner, $"{cancel.By} may not cancel {cancel.Job}");
        else
            Require(
                response is not ClientResponse.CancelAccepted,
                $"{cancel.By} cancels {cancel.Job}, which it has not submitted");
    }

    // A refusal or a lost answer must not hide a cancellation.
    public override void OnEnd()
    {
        foreach (var (job, name) in _strangers)
        {
            var copies = World.Hosts
                .Select(host => (host.Node as GateNode)?.FindEndedStatus(job, host.LocalNow));
            Require(
                copies.All(copy => copy?.CancelledBy != name),
                $"{name} has cancelled {job}, which it has not submitted");
        }
    }
}
