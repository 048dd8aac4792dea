using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>Chooses under which key a submission is looked up and stored: its owner's, as a rule.</summary>
/// <remarks>Gates of 0.11.1 store the bare key for every owner, and look for no other. One key
/// must make one job also if they answer the first submission or a repeat.</remarks>
internal sealed class KeyScopes(
    Topology topology, JobLedger jobs, NodeReplicas replicas, ClusterVersion version)
{
    /// <summary>Null while an entry for the bare key is not committed, because it says who owns the key.
    /// </summary>
    public IdempotencyKey? Choose(IdempotencyKey bare, string? owner, GateKeys keys)
    {
        var group = topology.GroupOfKey(bare);
        var owned = topology.ScopeKey(bare, owner);
        if (owner is null || !replicas.Leads(group)) return owned;

        var isOwnedTaken = keys.Knows(owned) || jobs.Look(group, owned).Standing != KeyStanding.Free;
        if (isOwnedTaken) return owned;

        var stored = jobs.Look(group, bare);
        if (stored.Standing != KeyStanding.Free) return IsAnothers(stored, owner) ? owned : bare;
        if (keys.IsPending(bare)) return null;

        var mayTakeBare = !version.IsUpgradeOver(group) && !keys.Knows(bare);
        return mayTakeBare ? bare : owned;
    }

    // In doubt the key is the caller's own: a second job would double the load.
    private bool IsAnothers(KeyFinding stored, string owner)
    {
        if ((stored.Entry?.Job ?? stored.Job) is not { } id || !jobs.TryGet(id, out var job)) return false;
        return job.Owner is not null && job.Owner != owner;
    }
}
