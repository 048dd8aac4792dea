using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Cluster.Plans;
using Barrier = Hyperscale.Det.Nodes.Barrier;

namespace Hyperscale.Det.Sim.Cli.Pages;

/// <summary>Records a simulated world for its page. It must be the first checker, so that it sees the step
/// that breaks a rule.</summary>
/// <param name="isCompared">Whether <see cref="Prints"/> are needed.</param>
internal sealed class WorldWatcher(RunRecord record, bool isCompared) : Checker("page", CheckerViews.Steps)
{
    private readonly Dictionary<Message, List<(NodeId To, Cause Cause)>> _leaving =
        new(ReferenceEqualityComparer.Instance);

    private readonly Dictionary<(NetworkPath, long), Cause> _sent = [];
    private readonly Dictionary<Message, Cause> _arrived = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<NodeId, int> _downMarks = [];
    private readonly StepFingerprints _fingerprints = new();

    /// <summary>For each step: its time, and fingerprints of what it did and of the state after it.</summary>
    public List<(long At, ulong Step, ulong State)> Prints { get; } = [];

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        World.Network.Encoded = OnEncoded;
        World.Network.Decoded += (number, message) =>
        {
            if (_sent.TryGetValue(number, out var cause)) _arrived[message] = cause;
        };
        if (_downMarks.Remove(host.Id, out var mark))
            record.Marks[mark] = record.Marks[mark] with { Until = World.Now };
    }

    public override void OnEnded(SimHost host, CrashExtent extent)
    {
        _downMarks[host.Id] = record.Marks.Count;
        record.Marks.Add(new Mark(
            "down", "down", World.Now, Instant.Never, [host.Id.Name],
            $"the {(extent == CrashExtent.Machine ? "machine" : "process")} of {host.Id} is down"));
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        var step = Add(host, input, verdict, effects);
        var isWriting = host.Gate!.AppendedLsn > host.Gate.DurableLsn;
        for (var i = 0; step >= 0 && i < effects.Count; i++)
        {
            var cause = new Cause(step, i);
            isWriting |= effects[i] is NodeEffect.Append;
            if (effects[i] is NodeEffect.SendDatagram datagram) Expect(datagram.To, datagram.Message, cause);
            if (effects[i] is not NodeEffect.Send send) continue;
            Expect(send.To, send.Message, cause);
            if (isWriting && send.Barrier == Barrier.Durable) record.Held[cause] = -1;
        }
    }

    /// <summary>The run failed. Adds the last step if the node threw in it.</summary>
    public void OnFailed()
    {
        foreach (var host in World.Hosts)
            if (host.UnfinishedInput is { } input) Add(host, input, null, new Outbox<NodeEffect>());
    }

    private int Add(SimHost host, NodeInput input, NodeVerdict? verdict, Outbox<NodeEffect> effects)
    {
        if (isCompared)
        {
            var print = new Fingerprint();
            print.Add(World.Now);
            print.Add(host.Id);
            print.Add(_fingerprints.OfInput(input));
            print.Add((long?)verdict ?? -1);
            print.Add(_fingerprints.OfEffects(effects));
            Prints.Add((
                World.Now.Nanoseconds, print.Value,
                verdict is null ? 0 : StepFingerprints.OfState(host.Node!)));
        }

        return record.Add(
            new SeenStep(host.Node!, World.Now, host.LocalNow, input, verdict, effects),
            input is NodeInput.Received received && _arrived.Remove(received.Message, out var sent)
                ? sent
                : Cause.None);
    }

    private void Expect(NodeId to, Message message, Cause cause)
    {
        if (!_leaving.TryGetValue(message, out var copies)) _leaving[message] = copies = [];
        copies.Add((to, cause));
    }

    private void OnEncoded((NetworkPath Path, long Number) number, Message message)
    {
        if (!_leaving.TryGetValue(message, out var copies)) return;
        var index = copies.FindIndex(copy => copy.To == World.Places[number.Path.To].Id);
        if (index < 0) return;
        var cause = _sent[number] = copies[index].Cause;
        copies.RemoveAt(index);
        if (copies.Count == 0) _leaving.Remove(message);
        if (record.Held.ContainsKey(cause)) record.Held[cause] = record.Steps.Count;
    }
}
