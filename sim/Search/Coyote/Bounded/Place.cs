using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;

namespace Hyperscale.Det.Sim.Search.Coyote.Bounded;

/// <summary>A place in the usual order: a node is about to get a message, or the end of a sync.</summary>
internal sealed record Place(World World, Rounds Rounds, SimEvent Next)
{
    public SimHost Receiver => World.Hosts[Next.Lane];

    /// <summary>Null unless it is a message.</summary>
    public SimHost? Sender => Next is Arrival arrival ? World.Hosts[arrival.Message.Path.From] : null;

    /// <summary>The type of the message; null unless it is one.</summary>
    public Type? Kind => (Next as Arrival)?.Message.Kind;

    /// <summary>Whether it is a primary with backups, so that its failure changes the view.</summary>
    public static bool IsPrimary(SimHost? host, NodeRole role) =>
        host is { Node: IReplicaNode { Replicas: var replicas }, IsStopping: false }
        && host.Place.Role == role && host.Topology!.CopiesOf(host.Id) > 1
        && replicas.Any(replica => replica.IsPrimary);

    public bool Has<TMessage>()
        where TMessage : Message => Kind == typeof(TMessage);

    public override string ToString() => Channel.DescribeWithName(Next, World);
}
