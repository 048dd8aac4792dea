using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>The users that share a connection to one server, and what they know of that server.</summary>
/// <remarks>It has further channels while one is ending, or if the server allows too few streams. To wait for
/// a stream instead would show our own queue as the target's latency.</remarks>
/// <param name="onEmpty">Is called when its last user has left.</param>
internal sealed class Http2Group(
    LoadLoop loop, Origin origin, TargetAddresses addresses, Http2Options options, Action onEmpty)
{
    // The default of nginx.
    private const int RequestsMaxAtFirst = 1000;

    private readonly List<Http2Channel> _channels = [];
    private int _users;

    public Origin Origin => origin;

    public TargetAddresses Addresses => addresses;

    public Http2Options Options => options;

    /// <summary>Whether the server has chosen HTTP/1.1.</summary>
    public bool IsHttp1 { get; private set; }

    /// <summary>How many streams the server last allowed on a connection.</summary>
    public int StreamsMax { get; set; } = int.MaxValue;

    /// <summary>After how many requests the server may end a connection; null if nothing suggests that it
    /// does. Later requests that are on their way by then would be lost.</summary>
    public int? RequestsMax { get; set; } = RequestsMaxAtFirst;

    /// <summary>Whether a request may need no new connection.</summary>
    public bool IsOpen => _channels.Exists(static channel => channel.HasRoom);

    /// <summary>Sends all further requests with HTTP/1.1. Those under way finish where they are.</summary>
    public void FallBack()
    {
        IsHttp1 = true;
        foreach (var channel in _channels) channel.Retire();
    }

    public void Join() => _users++;

    public void Leave()
    {
        if (--_users > 0) return;
        foreach (var channel in _channels) channel.Dispose();
        onEmpty();
    }

    /// <summary>Finds a channel for a request that is not written yet.</summary>
    /// <param name="isNew">False if another channel has had it.</param>
    public void Place(Http2Connection request, bool isNew = false)
    {
        if (IsHttp1)
        {
            request.FallBack(null);
            return;
        }

        if (!isNew) request.Stream.Timing.Moved();
        var closed = (Http2Channel?)null;
        foreach (var channel in _channels)
        {
            channel.RetireUnlessItSuits(request.Stream.Request);
            if (channel.IsClosed) closed ??= channel;
            if (!channel.HasRoom) continue;
            channel.Add(request, isNew);
            return;
        }

        if (closed is null) _channels.Add(closed = new Http2Channel(loop, this));
        closed.Open(request);
    }
}
