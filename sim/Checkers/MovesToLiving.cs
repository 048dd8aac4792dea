using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A gate moves a slot only to a datacenter whose leader has reached it within two heartbeats.
/// </summary>
/// <remarks>It reads the gate's log when the move is proposed, because a commit may take any time.</remarks>
public sealed class MovesToLiving() : Checker("moves-to-living", CheckerViews.Steps)
{
    // By the gate's own clock.
    private readonly SortedMap<(int Gate, int Life, string Datacenter), Instant> _heardAt = [];
    private readonly SortedMap<(int Gate, int Group, long Fence), long> _readUntil = [];

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (host.Node is not GateNode gate) return;
        if (input is NodeInput.Received { Message: Message.ManagerHeartbeat { IsPrimary: true } heartbeat })
            _heardAt[(host.Place.Index, host.Life, heartbeat.Datacenter)] = host.LocalNow;

        foreach (var replica in host.Replicas)
        {
            if (replica.Op == replica.Commit || gate.FenceOf(replica.Group) == 0) continue;
            var lead = (host.Place.Index, replica.Group, gate.FenceOf(replica.Group));
            var read = Math.Max(replica.Commit, _readUntil.GetValueOrDefault(lead));
            for (var op = read + 1; op <= replica.Op; op++)
            {
                var command = JobCommandCodec.Decode(replica.Log[op].Command.Span, out _);
                if (command is JobCommand.SlotMoved moved) Check(host, moved);
            }

            _readUntil[lead] = replica.Op;
        }
    }

    private void Check(SimHost host, JobCommand.SlotMoved moved)
    {
        var isKnown = _heardAt.TryGetValue((host.Place.Index, host.Life, moved.Datacenter), out var heardAt);
        var silence = host.LocalNow - heardAt;
        Require(isKnown && silence <= World.Plan.Options.Gate.Capacity.HeartbeatInterval * 2,
            $"{host.Id} moves {moved.Slot} to {moved.Datacenter}, which has been silent for {silence}");
    }
}
