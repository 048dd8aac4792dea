using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A node lets another one forget a result only when its own ledger needs it no more.</summary>
/// <remarks>An early receipt loses the result only if the ledger's leader fails just then.</remarks>
public sealed class TrueReceipts() : Checker("true-receipts", CheckerViews.Sent)
{
    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.SlotResultCommitted { Slot: var key } && host.Node is GateNode gate)
        {
            var slot = gate.Ledger.TryGet(key.Job, out var job) ? job.Slot(key.Slot) : null;
            Require(slot?.Epoch != key.Epoch || slot.Stage is not (SlotStage.Starting or SlotStage.Lost),
                $"{host.Id} lets {to} forget the result of {key}, which its ledger lacks");
        }

        if (message is Message.AttemptResultCommitted(var attempt) && host.Node is ManagerNode own)
        {
            Require(!own.Ledger.IsLive(attempt) || own.Ledger.Find(attempt)!.Worker != to,
                $"{host.Id} lets {to} forget the result of {attempt}, which its ledger lacks");
        }
    }
}
