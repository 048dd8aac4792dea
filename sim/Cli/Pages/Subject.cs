using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Cli.Pages;

/// <summary>What an input or effect is about, as a page names it.</summary>
/// <param name="Peer">The other end of a message; empty for the rest.</param>
/// <param name="Value">The part that is worth showing.</param>
internal readonly record struct Subject(string Kind, Topic Topic, string Peer, object Value)
{
    public static Subject Of(NodeInput input) => input switch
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

    public static Subject Of(NodeEffect effect) => effect switch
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

    private static Subject Of(Message message) => message switch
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

    private static Subject Named(object value, Topic topic) => new(value.GetType().Name, topic, "", value);
}

/// <summary>The colours and switches of a page, in their order there.</summary>
internal enum Topic : byte { Jobs, Nodes, Ledgers, Routine }
