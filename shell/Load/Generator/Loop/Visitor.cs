using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>What all requests of one user share: its cookies and its connections.</summary>
internal sealed class Visitor(LoadLoop loop)
{
    // The oldest first.
    private readonly List<LoadConnection> _connections = new(1);
    private int _servers;

    public CookieJar Cookies { get; } = new();

    /// <summary>Whether its next request may need no new connection.</summary>
    public bool IsOpen
    {
        get
        {
            foreach (var connection in _connections)
                if (connection.IsOpen) return true;
            return false;
        }
    }

    /// <summary>A free connection to a server, an open one if possible. The machine limits how many requests
    /// are under way. Null if the load has connections to too many hosts.</summary>
    public LoadConnection? Take(Origin origin, UserAgent agent)
    {
        var (found, isKnown) = ((LoadConnection?)null, false);
        foreach (var known in _connections)
        {
            if ((isKnown && !known.IsFree) || known.Origin != origin) continue;
            isKnown = true;
            if (!known.IsFree) continue;
            if (found is null || known.IsOpen) found = known;
            if (known.IsOpen) break;
        }

        found ??= Add(origin, agent, isKnown);
        found?.Agent = agent;
        return found;
    }

    private LoadConnection? Add(Origin origin, UserAgent agent, bool isKnown)
    {
        if (loop.AddConnection(origin, agent, loop.Http2Options) is not { } added) return null;
        if (!isKnown && _servers++ >= WorkflowLimits.ServersOfUserMax) LeaveOldestServer();
        _connections.Add(added);
        return added;
    }

    private void LeaveOldestServer()
    {
        var idle =
            _connections.GroupBy(one => one.Origin).FirstOrDefault(same => same.All(one => one.IsFree));
        if (idle is null) return;
        foreach (var connection in idle) loop.Remove(connection);
        _connections.RemoveAll(one => one.Origin == idle.Key);
        _servers--;
    }
}
