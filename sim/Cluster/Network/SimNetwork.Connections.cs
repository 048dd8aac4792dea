using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster.Network;

/// <summary>Opens and closes connections.</summary>
public sealed partial class SimNetwork
{
    // The first pause before the system sends an unanswered dial again.
    private static readonly Duration RetryMin = Duration.FromSeconds(1);

    private readonly List<(Connection Connection, Direction Direction)> _stalled = [];

    /// <summary>Blocks the path from one node to another. Each call needs its own unblocking.</summary>
    public void Block(int from, int to) => PathOf(from, to).Blocks++;

    /// <summary>Whether the path from one node to another is blocked.</summary>
    public bool IsBlocked(int from, int to) => PathOf(from, to).Blocks > 0;

    public void Unblock(int from, int to)
    {
        var path = PathOf(from, to);
        if (path.Blocks == 0 || --path.Blocks > 0) return;
        ResumeStalled(only: path);
    }

    /// <summary>Ends all network faults.</summary>
    public void Heal()
    {
        _isHealed = true;
        foreach (var path in _paths.Values) (path.Blocks, path.Faults) = (0, null);
        ResumeStalled();
    }

    /// <summary>Breaks the connections between two nodes; false if there is none.</summary>
    public bool Reset(int a, int b)
    {
        List<Connection> connections = [.. _links.GetValueOrDefault((a * _nodes) + b)?.Connections ?? []];
        foreach (var connection in connections) Reset(connection, a);
        return connections.Count > 0;
    }

    /// <summary>All open connections lose what is sent from now on, and nobody is told. Each end sends
    /// something within a second, and gives up when that has stalled.</summary>
    public void ForgetConnections()
    {
        var notice = Duration.FromSeconds(1) + _options.StallLimit;
        var links = _links.OrderBy(link => link.Key).Select(link => link.Value);
        foreach (var connection in links.SelectMany(link => link.Connections).Distinct())
            Break(connection, notice, notice);
    }

    /// <summary>A process ended, and its connections with it. If its machine still runs, it tells the
    /// peers.</summary>
    public void OnProcessEnded(int node, CrashExtent extent)
    {
        for (var peer = 0; peer < _nodes; peer++)
        {
            if (!_links.TryGetValue((node * _nodes) + peer, out var link)) continue;
            foreach (var connection in link.Connections)
            {
                connection.EndAt(node);
                if (extent == CrashExtent.Machine || connection.IsOverAt(peer)) continue;
                var farewell = _scheduler.Now + PathOf(node, peer).AsideLatency();
                farewell = Instant.Later(farewell, connection.DirectionFrom(node).LastArrival + Gap);
                _scheduler.At(farewell, new EndNoticed(this, connection, peer, isBroken: false));
            }

            link.End();
            _links.Remove((node * _nodes) + peer);
        }
    }

    /// <summary>A machine runs again, so messages of its peers can reach it.</summary>
    public void OnMachineUp() => ResumeStalled();

    internal Connection Dial(SimLink link)
    {
        var (path, back) = (link.Path, PathOf(link.Path.To, link.Path.From));
        var id = ((long)path.From << 48) | ((long)path.To << 32) | path.Dials++;
        var connection = new Connection(id, path.From, path.To);
        _scheduler.After(
            path.AsideLatency() + back.AsideLatency(), new ConnectDue(this, link, connection, 0));
        return connection;
    }

    internal void OnConnectDue(SimLink link, Connection connection, int tries)
    {
        if (link.Dialing != connection) return;
        var (from, to) = (connection.Dialler, connection.Listener);
        var isReachable = PathOf(from, to).Blocks == 0 && PathOf(to, from).Blocks == 0
            && _ends.IsMachineUp(to);
        if (isReachable && _ends.IsListening(to))
        {
            Establish(link, connection);
            return;
        }

        var wait = RetryMin * (1L << tries);
        if (!isReachable && wait <= _options.ConnectTimeout)
        {
            _scheduler.After(wait, new ConnectDue(this, link, connection, tries + 1));
            return;
        }

        _coverage.Sometimes(Probe.ConnectionRefused);
        link.OnDialFailed();
    }

    internal void Tell(int node, NodeInput input) => _ends.Post(node, input);

    internal void OnEndNoticed(Connection connection, int node, bool isBroken)
    {
        if (connection.IsOverAt(node) || connection.LifeOf(node) != _ends.Life(node)) return;
        connection.EndAt(node);
        connection.DirectionFrom(node).IsCut = true;
        LinkOf(node, connection.PeerOf(node)).OnEnded(connection, isBroken);
    }

    internal void OnStallLimit(Connection connection, Direction direction, Instant since)
    {
        if (!direction.IsStalled || direction.StalledSince != since) return;
        direction.IsStalled = false;
        direction.InFlight -= direction.Waiting.Count;
        direction.Waiting.Clear();
        _stalled.Remove((connection, direction));
        Break(connection, Duration.Zero, _options.StallLimit);
    }

    internal void OnResumed(Connection connection, Direction direction)
    {
        if (!direction.IsStalled) return;
        var path = direction.Waiting[0].Path;
        if (path.Blocks > 0 || !_ends.IsMachineUp(path.To)) return;
        direction.IsStalled = false;
        _stalled.Remove((connection, direction));
        var waiting = direction.Waiting.ToArray();
        direction.Waiting.Clear();
        direction.InFlight -= waiting.Length;
        foreach (var item in waiting)
        {
            if (direction.IsCut && !direction.Straggles) return;
            _scheduler.Mix(item.Bytes.Checksum);
            Arrive(connection, direction, item);
        }
    }

    internal SimLink LinkOf(int from, int to) => _links.GetValueOrDefault((from * _nodes) + to)
        ?? (_links[(from * _nodes) + to] = new SimLink(
            this, _scheduler, PathOf(from, to), _names[to],
            WorldNames.IsWorker(_names[from].Name) ? _workerLinkConfig : _linkConfig));

    private void Establish(SimLink link, Connection connection)
    {
        var (from, to) = (connection.Dialler, connection.Listener);
        connection.Establish(_ends.Life(from), _ends.Life(to), _scheduler.Now);
        link.OnConnected();
        if (LinkOf(to, from).Inbound is { } older)
        {
            // The listener's end of an older connection was half-open, because its peer gave it up.
            OnEndNoticed(older, to, isBroken: true);
        }

        LinkOf(to, from).OnPeerConnected(connection);
    }

    private void Reset(Connection connection, int node)
    {
        _coverage.Fired(FaultFamily.ConnectionLoss);
        var peer = connection.PeerOf(node);
        var path = PathOf(node, peer);
        Break(connection, Duration.Zero, path.AsideLatency());
    }

    /// <summary>A lost message breaks its stream.</summary>
    private void LoseFrom(Connection connection, InFlight item)
    {
        var notice = item.Path.Wait(Fate.LossNotice, item.Number, _options.StallLimit);
        Break(connection, notice, notice * 2);
    }

    private void Break(Connection connection, Duration diallerNotice, Duration listenerNotice)
    {
        var path = PathOf(connection.Dialler, connection.Listener);
        var straggles = !_isHealed
            && path.Befalls(Fate.Straggle, connection.Id, _options.StragglerPerMillion);
        if (straggles) _coverage.Fired(FaultFamily.Reordering);
        foreach (var direction in new[] { connection.FromDialler, connection.FromListener })
        {
            direction.Straggles = straggles && !direction.IsCut;
            direction.IsCut = true;
        }

        _scheduler.After(diallerNotice, new EndNoticed(this, connection, connection.Dialler));
        _scheduler.After(listenerNotice, new EndNoticed(this, connection, connection.Listener));
    }

    private void Stall(Connection connection, Direction direction, InFlight item)
    {
        direction.Waiting.Add(item);
        if (direction.IsStalled) return;
        direction.IsStalled = true;
        direction.StalledSince = _scheduler.Now;
        _stalled.Add((connection, direction));
        _scheduler.After(
            _options.StallLimit, new StallLimitReached(this, connection, direction, _scheduler.Now));
    }

    private void ResumeStalled(NetworkPath? only = null)
    {
        foreach (var (connection, direction) in _stalled)
        {
            var path = direction.Waiting[0].Path;
            if (only is not null && path != only) continue;
            if (path.Blocks > 0 || !_ends.IsMachineUp(path.To)) continue;
            _scheduler.After(path.AsideLatency(), new DirectionResumed(this, connection, direction));
        }
    }
}
