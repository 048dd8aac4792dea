using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>Names messages and syncs by what they are about, such as "Gate: PrepareOk after Prepare of
/// JobCreated".</summary>
/// <remarks>All decisions pass through the same three steps of VSR. A bug is in the commit of one of them.
/// </remarks>
internal sealed class EventKinds(World world)
{
    // For each node, the last message that may have made it write.
    private readonly string[] _causes = new string[world.Hosts.Count];

    /// <summary>Call it for each event, in their order.</summary>
    public string Name(SimEvent simEvent)
    {
        var role = world.Hosts[simEvent.Lane].Place.Role;
        if (simEvent is not Arrival { Message: var sent })
            return $"{role}: sync after {_causes[simEvent.Lane]}";
        if (RoutineMessages.Has(sent.Kind) || !sent.Bytes.TryDecode(out var message))
            return $"{role}: {sent.Kind.Name}";

        var step = (message as Message.Replication)?.Messages[0].Message;
        if (step is VsrMessage.PrepareOk) return $"{role}: PrepareOk after {_causes[sent.Path.From]}";
        var name = step switch
        {
            null => StepWords.NameOf(message),
            VsrMessage.Prepare { Entries: [.., { IsNoop: false } last] } =>
                $"Prepare of {NameEntry(last, role)}",
            _ => step.GetType().Name,
        };
        if (step is not VsrMessage.Commit) _causes[simEvent.Lane] = name;
        return $"{role}: {name}";
    }

    private static string? NameEntry(VsrEntry entry, NodeRole role) => role == NodeRole.Gate
        ? JobCommandCodec.Decode(entry.Command.Span, out _)?.GetType().Name
        : DispatchCommandCodec.Decode(entry.Command.Span, out _)?.GetType().Name;
}
