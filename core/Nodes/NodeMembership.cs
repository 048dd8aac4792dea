using System.Diagnostics;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>A node's view of the members that share its ledgers. It informs operators and gives hints to the
/// replicas, but never changes a quorum.</summary>
/// <param name="addReach">Adds to a manager's own record whom it hears just now.</param>
[Fingerprinted]
internal sealed partial class NodeMembership(
    NodeId self, IReadOnlyList<NodeId> members, NodeReplicas replicas,
    Func<HealthRecord, HealthRecord>? addReach = null)
{
    private readonly Swim _swim = new(SwimConfig.Default(self, members));
    private readonly Outbox<SwimEffect> _fromSwim = new();
    private readonly HealthPiggyback _health = new(self, members.Count);

    // Members that last reported high pressure.
    private readonly SortedKeys<NodeId> _pressed = [];
    private StateVersion _version;
    private NodeReading? _last;
    private (int Cpu, int Memory, Instant At)? _use;

    public Swim Swim => _swim;

    /// <summary>How many starts of members it has heard of.</summary>
    public long Joins { get; private set; }

    /// <summary>By the node's last sample of itself; null if unknown.</summary>
    public long? DiskFreeBytes => _last?.DiskFreeBytes;

    /// <inheritdoc cref="DiskFreeBytes"/>
    public CertificateReport? Certificate { get; private set; }

    public Instant NextDeadline => _swim.NextDeadline;

    /// <summary>This node's own use of CPU and memory; null if it was not measured lately.</summary>
    public HealthRecord? FindOwnHealth(Instant now) =>
        now - _use?.At <= HealthPiggyback.Staleness ? _health.Of(self, now) : null;

    /// <summary>The health that members reported.</summary>
    public HealthPiggyback Health => _health;

    public void Start(NodeInput.Started started, Turn turn)
    {
        _version = new StateVersion(started.Boot.Starts, 0);
        Step(new SwimInput.Started(started.Boot, started.Seed), turn);
    }

    /// <summary>The host measured this node's process and machine. The others learn it with the next message.
    /// A node that uses one full processor is at its limit.</summary>
    public NodeVerdict Observe(NodeInput.ResourcesSampled sampled, Instant now)
    {
        Certificate = sampled.Certificate;
        if (sampled.Node is not { } reading) return NodeVerdict.Misdirected;
        if (_last is { } last && reading.At > last.At)
        {
            var (cpu, memory) = (
                Pressure.Of(reading.CoresSince(last), 1),
                Pressure.Of(reading.MemoryUsedBytes, reading.MemoryTotalBytes));
            _use = (HealthRecord.Permille(cpu), HealthRecord.Permille(memory), now);
            SetOwn(now);
        }

        _last = reading;
        return NodeVerdict.Accepted;
    }

    public void Tick(Turn turn) => Step(new SwimInput.Tick(), turn);

    public NodeVerdict Receive(NodeId from, Message.Membership message, Turn turn)
    {
        var verdict = Step(new SwimInput.Received(from, message.Told), turn);
        if (verdict != SwimVerdict.NotMember) Note(message.Told.Health, turn);
        return verdict switch
        {
            SwimVerdict.Accepted => NodeVerdict.Accepted,
            SwimVerdict.NotMember => turn.Ignore(from, message, NodeVerdict.Unknown),
            // Late answers are normal in any network.
            SwimVerdict.Unexpected => NodeVerdict.Stale,
            SwimVerdict.Overloaded => turn.Ignore(from, message, NodeVerdict.Overloaded),
            _ => throw new UnreachableException($"unhandled {verdict}"),
        };
    }

    public void CheckInvariants()
    {
        _swim.CheckInvariants();
        _health.CheckInvariants();
    }

    private void Note(IReadOnlyList<HealthRecord> records, Turn turn)
    {
        foreach (var own in records.Where(record => record.Node == self))
            _version = _version.Over(own.Version);
        foreach (var record in _health.Receive([.. records.Where(r => members.Contains(r.Node))], turn.Now))
        {
            var isPressed = Pressure.IsHigh(record.WorstPressure, _pressed.Contains(record.Node));
            var isNews = isPressed ? _pressed.Add(record.Node) : _pressed.Remove(record.Node);
            if (!isNews) continue;
            turn.Tell(new TelemetryEvent.MemberPressed(
                record.Node, isPressed, record.CpuPermille, record.MemoryPermille));
        }
    }

    private void SetOwn(Instant now)
    {
        _version = _version with { Number = _version.Number + 1 };
        var own = new HealthRecord(self, _version, _use?.Cpu ?? 0, _use?.Memory ?? 0, Duration.Zero);
        _health.Set(addReach?.Invoke(own) ?? own, now);
    }

    private Message.Membership Carrying(SwimMessage message, Instant now)
    {
        if (addReach is not null) SetOwn(now);
        return new(message with { Health = _health.Take(HealthPiggyback.BytesMax, now) });
    }

    private SwimVerdict Step(SwimInput input, Turn turn)
    {
        _fromSwim.Clear();
        var verdict = _swim.Step(input, turn.Now, _fromSwim);
        foreach (var effect in _fromSwim) Route(effect, turn);
        return verdict;
    }

    private void Route(SwimEffect effect, Turn turn)
    {
        switch (effect)
        {
            case SwimEffect.SendDatagram datagram:
                turn.Outbox.Emit(
                    new NodeEffect.SendDatagram(datagram.To, Carrying(datagram.Message, turn.Now)));
                break;
            case SwimEffect.SendStream stream:
                turn.Send(stream.To, Carrying(stream.Message, turn.Now));
                break;
            case SwimEffect.MemberChanged changed:
                turn.Tell(EventOf(changed));
                if (changed is { State: MemberState.Alive, IsNewLife: true }) Joins++;
                var isSuspect = changed.State is MemberState.Suspect or MemberState.Dead;
                replicas.Suspect(changed.Node, isSuspect, turn);
                break;
            case SwimEffect.RttMeasured measured:
                turn.Tell(new TelemetryEvent.MemberAnswered(measured.Node, measured.Rtt));
                break;
            default:
                throw new UnreachableException($"unrouted {effect}");
        }
    }

    private static TelemetryEvent EventOf(SwimEffect.MemberChanged changed) => changed.State switch
    {
        MemberState.Suspect => new TelemetryEvent.MemberSuspected(changed.Node),
        MemberState.Dead => new TelemetryEvent.MemberDied(changed.Node),
        MemberState.Alive when changed.IsNewLife =>
            new TelemetryEvent.MemberJoined(changed.Node, changed.Boot),
        MemberState.Alive => new TelemetryEvent.MemberReturned(changed.Node),
        _ => throw new UnreachableException($"unhandled {changed}"),
    };
}
