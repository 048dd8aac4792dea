using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Shell.Load.Generator.Http2;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>How the users of a scenario speak HTTP/2.</summary>
/// <param name="Streams">How many of them share a connection.</param>
/// <param name="MayFallBack">Whether a server may choose HTTP/1.1.</param>
internal sealed record Http2Options(int Streams, bool MayFallBack)
{
    /// <summary>Null for HTTP/1.1.</summary>
    public static Http2Options? Of(ScenarioSpec scenario) => scenario.Version == HttpVersion.Http11
        ? null
        : new Http2Options(scenario.Streams, scenario.Version == HttpVersion.Auto);
}

/// <summary>The groups of one loop, and their channels that have something to write.</summary>
internal sealed class Http2Pool(LoadLoop loop)
{
    private readonly Dictionary<(Origin Origin, int Number), Http2Group> _groups = [];
    private readonly Queue<Http2Channel> _due = new();
    private readonly Queue<(Http2Channel Channel, long At)> _reminded = new();

    /// <summary>Users with neighbouring numbers are a group.</summary>
    public Http2Connection Connect(
        Origin origin, TargetAddresses addresses, Http2Options options, UserAgent agent)
    {
        var key = (origin, agent.User.Number / options.Streams);
        if (!_groups.TryGetValue(key, out var group))
        {
            group = new Http2Group(loop, origin, addresses, options, () => _groups.Remove(key));
            _groups[key] = group;
        }

        group.Join();
        return new Http2Connection(loop, group, agent);
    }

    public void Defer(Http2Channel channel) => _due.Enqueue(channel);

    /// <summary>Calls <see cref="Http2Channel.ResetLeft"/> when its left streams are overdue.</summary>
    public void Remind(Http2Channel channel) =>
        _reminded.Enqueue((channel, loop.Now + Http2Session.LeftNanosecondsMax));

    /// <summary>Writes what this turn of the loop has queued, with one write for each channel.</summary>
    public void Flush()
    {
        // The lag probe brings the loop here every 10 ms.
        while (_reminded.TryPeek(out var next) && next.At <= loop.Now)
            _reminded.Dequeue().Channel.ResetLeft(next.At);
        while (_due.TryDequeue(out var channel)) channel.Flush();
    }
}
