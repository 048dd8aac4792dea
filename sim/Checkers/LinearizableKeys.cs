using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers.Histories;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>The answers for each idempotency key are linearizable, for as long as the cluster must remember
/// the key. It judges only what clients see.</summary>
public sealed class LinearizableKeys() : Checker("linearizable-keys", CheckerViews.None)
{
    private readonly SortedDictionary<IdempotencyKey, KeyCalls> _keys = [];
    private readonly Dictionary<int, int> _keysOfGroup = [];
    private bool _hasEvicted;

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is not ClientRequest.SubmitJob { Key: { } bare } submit) return;
        var key = World.Topology.ScopeKey(bare, submit.Owner);
        if (!_keys.TryGetValue(key, out var history))
        {
            _keys.Add(key, history = new KeyCalls());
            var group = World.Topology.GroupOfKey(key);
            _keysOfGroup[group] = _keysOfGroup.GetValueOrDefault(group) + 1;
        }

        history.OnAsked(PayloadOf(submit.Spec), World.Now);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is not ClientRequest.SubmitJob { Key: { } bare } submit) return;
        var key = World.Topology.ScopeKey(bare, submit.Owner);
        var history = _keys[key];
        if (MayBeForgotten(key, history.Calls[0].Asked)) return;
        history.OnAnswer(PayloadOf(submit.Spec), response, askedAt, World.Now);
    }

    public override void OnDetectedStop() => OnEnd();

    public override void OnEnd()
    {
        foreach (var (key, history) in _keys)
        {
            var order = Linearizability.Search(history.Calls, default(KeyState), KeyState.Apply);
            Judged++;
            if (order.Stuck is not { } stuck) continue;
            var before = order.Calls.Where(call => call.Answered != Instant.Never).Select(Describe);
            throw Broken(
                $"no order explains the answers for {key}: {Describe(stuck)} cannot follow "
                + string.Join(", ", before.DefaultIfEmpty("an unused key")));
        }
    }

    /// <summary>A full ledger may forget any key. An opaque key also goes after twice its time to live, by
    /// the gates' clocks.</summary>
    private bool MayBeForgotten(IdempotencyKey key, Instant firstAsked)
    {
        var kept = World.Plan.Options.Gate.Idempotency.RetentionOf(World.Topology.LedgerGroups);
        var group = World.Topology.GroupOfKey(key);
        // A gate may run with a lower limit than the plan's.
        _hasEvicted |= World.Hosts.Any(host => (host.Node as GateNode)?.Ledger.KeysOf(group)
            is { EvictedEarly: > 0 } or { ForgottenEarly: > 0 });
        if (_hasEvicted || _keysOfGroup[group] > kept.EntriesMax) return true;
        if (key.TryGetSequence(out _, out _)) return false;
        var ttl = kept.CommittedTtl < kept.RejectedTtl ? kept.CommittedTtl : kept.RejectedTtl;
        return HasGateClockJumped || World.Now >= firstAsked + ByFastestGate(ttl * 2);
    }

    private static string Describe(TimedCall<KeyOperation> call) =>
        $"{call.Operation} ({call.Asked} to {call.Answered})";
}
