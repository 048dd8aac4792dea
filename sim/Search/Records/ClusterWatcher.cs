using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;
using Barrier = Hyperscale.Det.Nodes.Barrier;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>Tells a <see cref="StepWatcher"/> the steps of a cluster, and which step has sent each message.
/// </summary>
public sealed class ClusterWatcher(StepWatcher watcher) : ITrace
{
    private readonly Dictionary<Message, List<(NodeId To, Cause Cause)>> _leaving =
        new(ReferenceEqualityComparer.Instance);

    private readonly Dictionary<(NetworkPath, long), Cause> _sent = [];
    private readonly Dictionary<Message, Cause> _arrived = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<NodeId, int> _downMarks = [];
    private World _world = null!;

    /// <summary>Whether nothing has happened since a node began its last step.</summary>
    public bool IsInStep { get; private set; }

    /// <summary>The time of the world, on the time line of the page.</summary>
    public Instant PageNow => _world.Now + (watcher.Record?.Offset ?? Duration.Zero);

    /// <summary>A cluster that is restored or resized runs in a second world.</summary>
    public void OnCreated(World world)
    {
        if (_world is not null) watcher.Record?.Offset = PageNow - Instant.Zero;
        _world = world;
        _sent.Clear();
        if (watcher.Record is not { } record) return;
        foreach (var place in world.Places) record.AddLane(place.Id.Name, place.Role, place.Datacenter);
        world.Network.Encoded = OnEncoded;
        world.Network.Decoded += (number, message) =>
        {
            if (_sent.TryGetValue(number, out var cause)) _arrived[message] = cause;
        };
    }

    public void OnEvent(Instant at, SimEvent simEvent)
    {
        watcher.Withdraw();
        (watcher.Event, IsInStep) = (simEvent, false);
    }

    public void OnNote(Instant at, string note) => watcher.Trace?.Write(
        watcher.IsBrief ? $"{StepWords.FormatTime(at)} {note}\n" : TraceText.OfNote(at, note));

    public void OnRunEnded() => IsInStep = false;

    public void OnFailed(Instant at, string rule)
    {
        watcher.End();
        OnNote(at, $"FAILED {rule}");
    }

    public void OnStarted(SimHost host, long lsn)
    {
        if (!watcher.IsBrief)
            OnNote(_world.Now, $"{host.Id} starts: boot {host.Boot}, recovered up to {lsn}");
        if (watcher.Record is { } record && _downMarks.Remove(host.Id, out var mark))
            record.Marks[mark] = record.Marks[mark] with { Until = PageNow };
    }

    public void OnEnded(SimHost host, CrashExtent extent)
    {
        watcher.Withdraw();
        if (!watcher.IsBrief) OnNote(_world.Now, $"{host.Id} dies: {extent}");
        if (watcher.Record is not { } record) return;
        _downMarks[host.Id] = record.Marks.Count;
        record.Marks.Add(new Mark(
            "down", "down", PageNow, Instant.Never, [host.Id.Name],
            $"the {(extent == CrashExtent.Machine ? "machine" : "process")} of {host.Id} is down"));
    }

    public bool OnInput(SimHost host, NodeInput input, IOutbox outbox)
    {
        IsInStep = true;
        watcher.NextCause = input is NodeInput.Received received
            && _arrived.Remove(received.Message, out var sent)
                ? sent
                : Cause.None;
        return watcher.OnInput(new(host.Id.Name, host.Node!, _world.Now, host.LocalNow, input), outbox);
    }

    public void OnStep(SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        watcher.OnStep($"{verdict}", effects.Effects, host.Node!.NextDeadline);
        var isWriting = host.Gate!.AppendedLsn > host.Gate.DurableLsn;
        for (var i = 0; watcher.Last.Step >= 0 && i < effects.Count; i++)
        {
            var cause = watcher.Last with { Effect = i };
            isWriting |= effects[i] is NodeEffect.Append;
            if (effects[i] is NodeEffect.SendDatagram datagram) Expect(datagram.To, datagram.Message, cause);
            if (effects[i] is not NodeEffect.Send send) continue;
            Expect(send.To, send.Message, cause);
            if (isWriting && send.Barrier == Barrier.Durable) watcher.Record!.Held[cause] = -1;
        }
    }

    private void Expect(NodeId to, Message message, Cause cause)
    {
        if (!_leaving.TryGetValue(message, out var copies)) _leaving[message] = copies = [];
        copies.Add((to, cause));
    }

    private void OnEncoded((NetworkPath Path, long Number) number, Message message)
    {
        if (!_leaving.TryGetValue(message, out var copies)) return;
        var index = copies.FindIndex(copy => copy.To == _world.Places[number.Path.To].Id);
        if (index < 0) return;
        var cause = _sent[number] = copies[index].Cause;
        copies.RemoveAt(index);
        if (copies.Count == 0) _leaving.Remove(message);
        var record = watcher.Record!;
        if (record.Held.ContainsKey(cause)) record.Held[cause] = record.Steps.Count;
    }
}
