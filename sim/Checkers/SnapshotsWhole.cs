using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A ledger that is restored from its snapshot equals the ledger, in every field.</summary>
/// <remarks>Replicas cannot show this: they all leave the same field out.</remarks>
public sealed class SnapshotsWhole() : Checker("snapshots-whole", CheckerViews.Samples)
{
    // Each look waits so much longer than the one before, because ledgers grow.
    private static readonly Duration Growth = Duration.FromMilliseconds(500);

    // Such ledgers are compared quickly, so they are in every run.
    private const int FewOperations = 4;

    private Instant _nextAt = Instant.Zero;
    private int _looks;

    public override bool IsThinnedOut => !ChecksCopies && World.Plan.Operations.Count > FewOperations;

    public override void OnSample()
    {
        if (IsThinnedOut || World.Now < _nextAt) return;
        _nextAt = World.Now + (Growth * ++_looks);
        var keepers = World.Hosts.Where(host => host.Node is IReplicaNode).ToLookup(host => host.Place.Role);
        foreach (var role in keepers) Compare(role.ElementAt(_looks % role.Count()));
    }

    private void Compare(SimHost host)
    {
        var fault = "";
        if (host.Node is ManagerNode { Ledger: var slots })
        {
            var restored = DispatchLedger.Restore(slots.Encode().Span, out fault);
            Same(host, slots, restored, fault);
        }

        if (host.Node is not GateNode { Ledger: var jobs } gate) return;
        var copy = new JobLedger(int.MaxValue, long.MaxValue);
        var isRead = gate.Replicas.All(one => copy.TryRestore(one.Group, jobs.Encode(one.Group), out fault));
        Same(host, jobs, isRead ? copy : null, fault);
    }

    private void Same(SimHost host, object ledger, object? restored, string fault)
    {
        Require(restored is not null, $"{host.Id} cannot read its own snapshot: {fault}");
        var difference = StateDifference.Of(ledger, restored);
        Require(difference is null, $"the snapshot of {host.Id} changes ledger{difference}");
    }
}
