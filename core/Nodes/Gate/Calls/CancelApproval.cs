using Hyperscale.Det.Nodes.Quotas;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Calls;

/// <summary>Checks the cancellation of a caller who may cancel only its own jobs.</summary>
/// <remarks>The gate that is asked decides, because a leader of the previous release would skip the caller's
/// name. It asks the leader for the job first, and forwards only an approved cancellation. A job never
/// changes its owner.</remarks>
internal static class CancelApproval
{
    /// <summary>What the leader is asked in place of the request.</summary>
    public static ClientRequest ChooseForwarded(ClientRequest request) =>
        request is ClientRequest.CancelJob { OnlyOwner: not null } cancel
            ? new ClientRequest.GetJob(cancel.Job)
            : request;

    /// <summary>Refuses the request, or goes on with one that needs no further check.</summary>
    /// <param name="owner">The job's owner; null if it has none.</param>
    public static NodeVerdict Decide(Asked asked, string? owner, Func<Asked, NodeVerdict> goOn, Turn turn)
    {
        var cancel = (ClientRequest.CancelJob)asked.Request;
        if (cancel.OnlyOwner is { } name && !new CancelRights(name).Covers(owner))
        {
            turn.Answer(asked.Caller, new ClientResponse.NotOwner(name));
            return NodeVerdict.Refused;
        }

        // Other gates have only been asked for the job so far.
        return goOn(asked with { Request = cancel with { OnlyOwner = null }, MayBeDone = false });
    }
}
