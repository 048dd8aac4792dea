using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;

namespace Hyperscale.Det.Sim.Search.Coyote.Bounded;

/// <summary>The usual order of a cluster. In each round, every node takes the messages and syncs that wait
/// for it, oldest first. What it sends waits for the next round.</summary>
/// <remarks>No time passes within a round, so the order of its nodes changes nothing.</remarks>
/// <param name="isOrdered">Whether a kind of message waits. Others wait only behind one that does.</param>
internal sealed class Rounds(World world, Func<Type, bool> isOrdered)
{
    private readonly List<Waiting> _round = [];
    private readonly List<Waiting> _later = [];
    private readonly List<Channel> _held = [];
    private readonly Fingerprint[] _histories = new Fingerprint[world.Hosts.Count];

    /// <summary>Null between two rounds.</summary>
    public SimEvent? Next => _round.Count > 0 ? _round[0].Event : null;

    /// <summary>Whether the last round has caused nothing that waits.</summary>
    public bool IsAtRest { get; private set; }

    /// <summary>Whether another input waits for the node of the next one.</summary>
    public bool HasRival => FindRival() is not null;

    /// <summary>Lets a millisecond pass, or the time until something happens.</summary>
    public void Begin()
    {
        var end = (IsAtRest ? Instant.Later(world.Now, world.Scheduler.Next) : world.Now) + WaitingEvents.Hop;
        while (world.Scheduler.Next <= end) Collect(world.Scheduler.Take()!);
        world.Scheduler.PassTo(end);
        if (_later.TrueForAll(one => _held.Contains(one.Channel))) _held.Clear();
        IsAtRest = _later.Count == 0;
        Move(_later, _round, one => !_held.Contains(one.Channel));
        FireUnordered();
    }

    public void FireNext()
    {
        var (next, channel, _) = _round[0];
        _round.RemoveAt(0);
        ref var history = ref _histories[channel.To];
        history.Add((long)channel.From);
        history.Add((next as Arrival)?.Message.Kind.Name ?? next.GetType().Name);
        world.Fire(next);
        FireUnordered();
    }

    /// <summary>The next input waits, with its channel, until a round has nothing else.</summary>
    public void HoldNext()
    {
        var channel = _round[0].Channel;
        _held.Add(channel);
        Move(_round, _later, one => one.Channel == channel);
        FireUnordered();
    }

    public void PutRivalFirst()
    {
        var rival = FindRival()!;
        var first =
            _round.Take(_round.IndexOf(rival) + 1).Where(one => one.Channel == rival.Channel).ToList();
        _round.RemoveAll(first.Contains);
        _round.InsertRange(0, first);
        FireUnordered();
    }

    /// <summary>Returns whether the message was still waiting.</summary>
    public bool Drop(Arrival message) => _round.RemoveAll(one => one.Event == message) > 0;

    /// <summary>A fault is a part of its node's history.</summary>
    public void Record(SimHost host, string fault)
    {
        _histories[host.Place.Index].Add(fault);
        FireUnordered();
    }

    /// <summary>All that waits happens now.</summary>
    public void Release()
    {
        foreach (var one in _round.Concat(_later)) world.Fire(one.Event);
    }

    /// <summary>Two orders are the same if each node has got the same inputs in the same order.</summary>
    public void AddTo(ref Fingerprint fingerprint)
    {
        foreach (var history in _histories) fingerprint.Add(history.Value);
        foreach (var (medium, from, to) in _held.Concat(_round.Take(1).Select(one => one.Channel)))
            fingerprint.Add((((long)medium << 32) | ((long)from << 16)) + to);
    }

    private static void Move(List<Waiting> from, List<Waiting> to, Predicate<Waiting> isMeant)
    {
        to.AddRange(from.FindAll(isMeant));
        from.RemoveAll(isMeant);
    }

    private Waiting? FindRival() => _round.Find(one =>
        one.IsOrdered && one.Channel.To == _round[0].Channel.To && one.Channel != _round[0].Channel);

    private void Collect(SimEvent next)
    {
        var waits = next is Arrival arrival
            ? isOrdered(arrival.Message.Kind)
            : !Channel.IsEmptySync(next, world);
        if (Channel.Find(next) is { } channel && (waits || _later.Exists(one => one.Channel == channel)))
            _later.Add(new Waiting(next, channel, waits));
        else world.Fire(next);
    }

    private void FireUnordered()
    {
        while (_round is [{ IsOrdered: false, Event: var next }, ..])
        {
            _round.RemoveAt(0);
            world.Fire(next);
        }
    }

    private sealed record Waiting(SimEvent Event, Channel Channel, bool IsOrdered);
}
