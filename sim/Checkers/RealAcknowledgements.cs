using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A primary counts only the acknowledgements that came in its view, from the backup's newest
/// life.</summary>
/// <remarks>Others do harm only if their entries were replaced meanwhile, which few runs meet.</remarks>
public sealed class RealAcknowledgements() : Checker("real-acknowledgements", CheckerViews.Steps)
{
    private readonly Dictionary<(int Place, int Group), Heard> _heard = [];

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is NodeInput.Started)
        {
            foreach (var replica in host.Replicas)
                _heard[(host.Place.Index, replica.Group)] = new Heard(replica, []);
        }

        if (input is not NodeInput.Received { Message: Message.Replication batch } received) return;
        if (host.IsOtherBuild) return;
        foreach (var (group, message) in batch.Messages)
            if (_heard.TryGetValue((host.Place.Index, group), out var heard))
                Note(heard, received.From, message);
        foreach (var (group, _) in batch.Messages)
            if (_heard.TryGetValue((host.Place.Index, group), out var heard)) Judge(host, heard);
    }

    private static void Note(Heard heard, NodeId from, VsrMessage message)
    {
        var known = heard.Newest.GetValueOrDefault(from);
        var told = message is VsrMessage.PrepareOk ok
            ? (ok.Incarnation, ok.View, ok.End.Op)
            : (message.Incarnation, 0, 0);
        if (message is not VsrMessage.LaterLife)
            heard.Newest[from] = told.CompareTo(known) > 0 ? told : known;
    }

    private void Judge(SimHost host, Heard heard)
    {
        var replica = heard.Replica;
        if (!replica.IsPrimary) return;
        foreach (var (backup, (_, view, op)) in heard.Newest)
        {
            Require(replica.AcknowledgedBy(backup) <= (view == replica.View ? op : 0),
                $"{host.Id} counts op {replica.AcknowledgedBy(backup)} of group {replica.Group} for {backup} "
                + $"in view {replica.View}; it acknowledged op {op} in view {view}");
        }
    }

    private sealed record Heard(
        VsrReplica Replica, SortedMap<NodeId, (long Life, long View, long Op)> Newest);
}
