using System.Runtime.InteropServices;
using Hyperscale.Det.Foundations.Links;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Network;

/// <summary>Transports messages between processes like sockets.</summary>
/// <remarks>Within a connection, messages arrive in order and at most once. If not, the connection breaks and
/// both ends notice later. Two faults are worse than with TCP: <see cref="FaultFamily.Duplication"/> repeats
/// messages of a stream, and <see cref="FaultFamily.Reordering"/> delivers messages of a broken connection
/// after those of the next one. Datagrams can always be lost, repeated or reordered.</remarks>
public sealed partial class SimNetwork
{
    // Even on loopback, two messages of a stream do not arrive at the same time.
    private static readonly Duration Gap = Duration.FromNanoseconds(1);
    private static readonly Duration StallMin = Duration.FromSeconds(1);

    private readonly Scheduler _scheduler;
    private readonly NetworkOptions _options;
    private readonly INetworkEnds _ends;
    private readonly IReadOnlyList<NodeId> _names;
    private readonly CoverageBoard _coverage;
    private readonly Plan _plan;
    private readonly IReadOnlyList<int> _sites;

    // Made on first use, because most nodes of a large cluster never meet.
    private readonly Dictionary<int, NetworkPath> _paths = [];
    private readonly Dictionary<int, SimLink> _links = [];
    private readonly LinkConfig _linkConfig;
    private readonly LinkConfig _workerLinkConfig;
    private readonly SortedMap<(int From, int To, long Number), DeliveryOverride> _overrides = [];
    private readonly FieldWriter _writer = new() { Cache = new WireCache() };
    private readonly int _nodes;
    private readonly Instant _faultsEnd;
    private bool _isHealed;

    /// <param name="sites">The datacenter of each node.</param>
    public SimNetwork(
        Scheduler scheduler,
        Plan plan,
        IReadOnlyList<NodeId> names,
        IReadOnlyList<int> sites,
        INetworkEnds ends,
        CoverageBoard coverage)
    {
        (_scheduler, _options) = (scheduler, plan.Options.Network);
        (_ends, _names, _coverage) = (ends, names, coverage);
        _nodes = names.Count;
        _faultsEnd = Instant.Zero + plan.FaultsEnd;
        (_plan, _sites) = (plan, sites);
        _linkConfig = LinkConfig.For(plan.Options.Manager.LeaseTerm);
        _workerLinkConfig = _linkConfig.AtWorker(plan.Options.Manager.LeaseTerm);
        foreach (var change in plan.Overrides)
            _overrides[(PlaceOf(change.From), PlaceOf(change.To), change.Number)] = change;
    }

    /// <summary>The most messages that a direction of a connection has held.</summary>
    public int InFlightMax { get; private set; }

    public long MessagesSent { get; private set; }

    public long BytesSent { get; private set; }

    /// <summary>Sends a message by stream; connects first if needed.</summary>
    public void Send(int from, int to, Message message)
    {
        Invariant.Holds(from != to);
        var link = LinkOf(from, to);
        var item = Encode(link.Path, message);
        if (!link.Accepts(message) || (link.Path.Faults is not null && !FitsShortQueue(link))) return;
        if (link.Held >= _options.QueueMax)
        {
            // The sender's queue is full. The message is lost, and the sender is told.
            link.ReportLoss();
            return;
        }

        InFlightMax = Math.Max(InFlightMax, link.Held + 1);
        link.Add(item);
    }

    /// <summary>Sends one datagram.</summary>
    public void SendDatagram(int from, int to, Message message)
    {
        var item = Encode(PathOf(from, to), message);
        Invariant.Holds(item.Bytes.Length <= Frame.DatagramBytesMax);
        var (path, n) = (item.Path, item.Number);
        var change = Override(item);
        if (Befalls(item, Fate.Loss, _options.LossPerMillion) || change?.Lose == true)
        {
            _coverage.Fired(FaultFamily.Loss);
            return;
        }

        var arrival = path.Arrival(n, _isHealed, _scheduler.Now, _faultsEnd) + (change?.Delay ?? default);
        if (Befalls(item, Fate.Reorder, _options.ReorderPerMillion))
        {
            arrival += path.Wait(Fate.ReorderDelay, n, _options.ReorderBy);
            _coverage.Fired(FaultFamily.Reordering);
            _coverage.Sometimes(Probe.DatagramReordered);
        }

        if (path.Faults is not null && !PassesFaults(item, null, ref arrival)) return;
        var datagram = new DatagramArrival(this, item);
        _scheduler.At(arrival, datagram);
        if (Doubles(item, change)) Repeat(datagram, arrival + DuplicateDelay(item));
    }

    /// <summary>Lets a message arrive once more.</summary>
    internal void Repeat(Arrival arrival, Instant at)
    {
        _coverage.Fired(FaultFamily.Duplication);
        _scheduler.At(at, arrival is StreamArrival one
            ? new StreamArrival(this, one.Connection, one.Direction, one.Message, isStraggler: true)
            : arrival);
    }

    internal void OnDatagramArrival(InFlight item)
    {
        if (item.Path.Blocks > 0 || !_ends.IsListening(item.Path.To)) return;
        if (!TryDecode(item, out var message)) return;
        _ends.Post(item.Path.To, new NodeInput.Received(_names[item.Path.From], message));
    }

    internal void OnStreamArrival(StreamArrival arrival)
    {
        var (connection, direction, item) = (arrival.Connection, arrival.Direction, arrival.Message);
        if (arrival.IsStraggler)
        {
            if (Reaches(connection, item)) Deliver(connection, item);
            return;
        }

        if (direction.IsCut && !direction.Straggles)
        {
            direction.InFlight--;
            return;
        }

        if (direction.IsStalled || item.Path.Blocks > 0 || !_ends.IsMachineUp(item.Path.To))
        {
            Stall(connection, direction, item);
            return;
        }

        direction.InFlight--;
        if (direction.IsCut && connection.IsOverAt(item.Path.To))
            _coverage.Sometimes(Probe.StragglerDelivered);
        Arrive(connection, direction, item);
    }

    internal void Launch(Connection connection, InFlight item)
    {
        var direction = connection.DirectionFrom(item.Path.From);
        direction.HasSent = true;
        if (direction.IsCut) return;
        var change = Override(item);
        if (Befalls(item, Fate.Loss, _options.LossPerMillion) || change?.Lose == true)
        {
            _coverage.Fired(FaultFamily.Loss);
            _ends.OnStalled(item.Path, _scheduler.Now + _options.StallLimit);
            LoseFrom(connection, item);
            return;
        }

        var arrival = item.Path.Arrival(item.Number, _isHealed, _scheduler.Now, _faultsEnd);
        arrival += change?.Delay ?? Duration.Zero;
        if (arrival > _scheduler.Now + StallMin) _ends.OnStalled(item.Path, arrival);
        if (item.Path.Faults is not null && !PassesFaults(item, connection, ref arrival))
        {
            LoseFrom(connection, item);
            return;
        }

        arrival = Instant.Later(arrival, direction.LastArrival + Gap);
        direction.LastArrival = arrival;
        direction.InFlight++;
        var first = new StreamArrival(this, connection, direction, item, isStraggler: false);
        _scheduler.At(arrival, first);
        if (Doubles(item, change)) Repeat(first, arrival + DuplicateDelay(item));
    }

    private void Arrive(Connection connection, Direction direction, InFlight item)
    {
        if (Reaches(connection, item))
        {
            Deliver(connection, item);
            return;
        }

        // The receiving process has ended, and its machine says so.
        direction.IsCut = true;
        if (_isHealed) _ends.OnStalled(item.Path, _scheduler.Now);
        var back = PathOf(item.Path.To, item.Path.From);
        _scheduler.After(back.AsideLatency(), new EndNoticed(this, connection, item.Path.From));
    }

    private void Deliver(Connection connection, InFlight item)
    {
        connection.DirectionFrom(item.Path.From).HeardAt = _scheduler.Now;
        if (TryDecode(item, out var message))
            _ends.Post(item.Path.To, new NodeInput.Received(_names[item.Path.From], message));
        else
            Reset(connection, item.Path.To);
    }

    private bool Reaches(Connection connection, InFlight item) =>
        _ends.IsListening(item.Path.To) && connection.LifeOf(item.Path.To) == _ends.Life(item.Path.To);

    private InFlight Encode(NetworkPath path, Message message)
    {
        var bytes = MessageBytes.Of(message, _writer);
        MessagesSent++;
        BytesSent += bytes.Length;
        var number = path.NextNumber();
        Encoded?.Invoke((path, number), message);
        if (!_isHealed && path.Befalls(Fate.Corrupt, number, _options.CorruptPerMillion))
        {
            _coverage.Fired(FaultFamily.Corruption);
            _ends.OnStalled(path, _scheduler.Now);
            bytes = bytes.Corrupted(path.Draw(Fate.Corrupt, number));
        }

        return new InFlight(path, number, bytes, message.GetType());
    }

    private bool TryDecode(InFlight item, out Message message)
    {
        if (item.Bytes.TryDecode(out message!, _writer.Cache))
        {
            Decoded?.Invoke((item.Path, item.Number), message);
            return true;
        }

        _coverage.Sometimes(Probe.CorruptFrameRefused);
        return false;
    }

    private bool Doubles(InFlight item, DeliveryOverride? change) =>
        Befalls(item, Fate.Duplicate, _options.DuplicatePerMillion) || change?.Duplicate == true;

    private Duration DuplicateDelay(InFlight item) =>
        item.Path.Wait(Fate.DuplicateDelay, item.Number, _options.ReorderBy);

    private bool Befalls(InFlight item, Fate fate, int perMillion) =>
        !_isHealed && item.Path.Befalls(fate, item.Number, perMillion);

    private DeliveryOverride? Override(InFlight item) => _overrides.Count == 0
        ? null
        : _overrides.GetValueOrDefault((item.Path.From, item.Path.To, item.Number));

    private NetworkPath PathOf(int from, int to) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_paths, (from * _nodes) + to, out _) ??= new NetworkPath(
            from, to, $"{_names[from]}>{_names[to]}",
            NetworkPath.LeastLatency(_plan, _sites[from], _sites[to]),
            _plan.Seed, _options);

    private int PlaceOf(string name)
    {
        for (var place = 0; place < _nodes; place++)
            if (_names[place].Name == name) return place;
        throw new ArgumentException($"'{name}' is no node of this world", nameof(name));
    }
}
