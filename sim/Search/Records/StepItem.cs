using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>What an input or effect is about, as a page names it.</summary>
/// <param name="Peer">The other end of a message; empty for the rest.</param>
/// <param name="Value">The part that is worth showing.</param>
internal readonly record struct StepItem(string Kind, Topic Topic, string Peer, object Value)
{
    public static StepItem OfInput(object input) => input switch
    {
        NodeInput.Received received => Of(received.Message) with { Peer = received.From.Name },
        NodeInput.ClientRequested asked => Named(asked.Request, Topic.Jobs) with { Value = asked },
        NodeInput.Tick => new(nameof(NodeInput.Tick), Topic.Routine, "", nameof(NodeInput.Tick)),
        NodeInput.ResourcesSampled => Named(input, Topic.Routine),
        NodeInput.Durable or NodeInput.SnapshotDurable => Named(input, Topic.Ledgers),
        NodeInput.Started or NodeInput.PeerLost or NodeInput.DiskSpaceChanged or NodeInput.StopAsked
            or NodeInput.Shutdown => Named(input, Topic.Nodes),
        _ => Named(input, Topic.Jobs),
    };

    public static StepItem OfEffect(object effect) => effect switch
    {
        NodeEffect.Send send => Of(send.Message) with { Peer = send.To.Name },
        NodeEffect.SendDatagram datagram => Of(datagram.Message) with { Peer = datagram.To.Name },
        NodeEffect.Reply reply => Named(reply.Response, Topic.Jobs) with { Value = reply },
        NodeEffect.Append append when GroupRecord.Decode(append.Record.Payload.Span) is { } record =>
            Named(effect, Topic.Ledgers) with { Value = record },
        NodeEffect.Append or NodeEffect.Snapshot => Named(effect, Topic.Ledgers),
        NodeEffect.Emit emit => Named(emit.Event, TopicOf(emit.Event)),
        NodeEffect.RenewLease => Named(effect, Topic.Routine),
        NodeEffect.AllowStop => Named(effect, Topic.Nodes),
        _ => Named(effect, Topic.Jobs),
    };

    /// <summary>An effect of a machine within a node. Replicas and members have so many that only their kinds
    /// are shown.</summary>
    public static StepItem OfInner(object effect)
    {
        var type = effect.GetType();
        var kind = type.DeclaringType is { } set ? $"{set.Name}.{type.Name}" : type.Name;
        return effect switch
        {
            VsrEffect.Send send => Brief($"{kind}.{send.Message.GetType().Name}", Topic.Ledgers),
            VsrEffect or ReplicaEffect => Brief(kind, Topic.Ledgers),
            SwimEffect or GossipEffect or LatencyEffect or CapacityEffect => Brief(kind, Topic.Routine),
            _ => new(kind, Topic.Jobs, "", effect),
        };

        static StepItem Brief(string kind, Topic topic) => new(kind, topic, "", kind);
    }

    private static StepItem Of(Message message) => message switch
    {
        Message.ClientCall call => Named(call.Request, Topic.Jobs) with { Value = call },
        Message.ClientAnswer answer => Named(answer.Response, Topic.Jobs) with { Value = answer },
        Message.Replication { Messages: var all } => new(
            string.Join('+', all.Select(one => one.Message.GetType().Name).Distinct()), Topic.Ledgers, "",
            all is [var only] ? only : all),
        Message.Membership membership => Named(membership.Told, Topic.Routine),
        Message.ManagerHeartbeat or Message.HeartbeatEchoed or Message.WorkerHeartbeat
            or Message.HeartbeatAnswered or Message.ReplicaHeartbeat or Message.ReplicaHeartbeatAnswered
            or Message.ResourcesGossiped or Message.DebitsTold => Named(message, Topic.Routine),
        _ => Named(message, Topic.Jobs),
    };

    private static Topic TopicOf(TelemetryEvent told) => told switch
    {
        TelemetryEvent.MemberAnswered or TelemetryEvent.ResourcesReported or TelemetryEvent.MemberPressed
            or TelemetryEvent.DatacenterPressed or TelemetryEvent.Ignored => Topic.Routine,
        TelemetryEvent.GroupLed or TelemetryEvent.MemberJoined or TelemetryEvent.MemberSuspected
            or TelemetryEvent.MemberDied or TelemetryEvent.MemberReturned or TelemetryEvent.WorkerJoined
            or TelemetryEvent.WorkerLost or TelemetryEvent.LeaseExpired or TelemetryEvent.Recovered
            or TelemetryEvent.DrainChanged => Topic.Nodes,
        _ => Topic.Jobs,
    };

    private static StepItem Named(object value, Topic topic) => new(value.GetType().Name, topic, "", value);
}

/// <summary>The colours and switches of a page, in their order there.</summary>
internal enum Topic : byte { Jobs, Nodes, Ledgers, Routine }
