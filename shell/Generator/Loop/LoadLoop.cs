using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.Generator.Loop;

/// <summary>One thread that sends requests and reads answers over many connections, and never waits for one
/// of them.</summary>
/// <param name="makeUser">Makes user number n of the loop.</param>
internal sealed class LoadLoop(
    Origins origins, LoadMeter meter, LoadMeter ignored, Func<LoadLoop, int, LoadUser> makeUser)
    : IDisposable
{
    // One read takes an answer of 100 kB, also with TLS.
    private const int BufferBytes = 160 * 1024;
    private const long ProbeKey = 0;
    private const int WakesPerTurnMax = 32;

    private readonly List<LoadConnection> _connections = [];
    private readonly DeadlineQueue<LoadConnection> _waiting = new(connection => connection.Deadline);

    // For addresses that do not answer.
    private readonly DeadlineQueue<Link> _connecting = new(link => link.ConnectDeadline);

    // By number; null where a number is free.
    private readonly List<Link?> _links = [];
    private readonly Stack<int> _freeLinks = new();

    private readonly PriorityQueue<LoadUser, long> _thinking = new();

    private readonly LagProbe _probe = new(origins.Host);
    private Http2Pool? _http2;
    private ILoadPlan? _plan;
    private WorkloadLease? _lease;
    private Action<long>? _onTurn;

    // When the last wait ended.
    private long _woke;
    private int _users;
    private int _addresses;
    private int _sockets;
    private volatile bool _isStopping;

    public IEventQueue Queue { get; } = origins.Host.Sockets.NewQueue();

    /// <summary>What was received last, whoever received it.</summary>
    public byte[] Buffer { get; } = GC.AllocateUninitializedArray<byte>(BufferBytes, pinned: true);

    public ILoadHost Host { get; } = origins.Host;

    public ISockets Sockets { get; } = origins.Host.Sockets;

    /// <summary>Reads the monotonic clock.</summary>
    public long Now => Host.Nanoseconds;

    /// <summary>Null while it runs.</summary>
    public long? EndedAt { get; private set; }

    /// <summary>Whether a stop or the end of the lease has ended it.</summary>
    public bool WasCutOff { get; private set; }

    public Origins Origins => origins;

    public TlsSettings Tls => origins.Tls;

    public Http2Pool Http2 => _http2 ??= new Http2Pool(this);

    /// <summary>Takes what this loop measures.</summary>
    public LoadMeter Meter => meter;

    /// <summary>What begins before does not count.</summary>
    public long CountsFrom { get; set; }

    public ILoadPlan Plan => _plan!;

    public void Begin(ILoadPlan plan, WorkloadLease? lease, Action<long> onTurn)
    {
        (_plan, _lease, _onTurn) = (plan, lease, onTurn);
        Queue.Watch(_probe.Descriptor, DescriptorEvents.Readable, ProbeKey);
        _probe.Begin();
        _woke = Now;
    }

    /// <summary>Does what is due. Returns until when it wants to <see cref="Wait"/>; null once the plan is
    /// over and every request has ended.</summary>
    public long? Prepare()
    {
        if (_isStopping || _lease?.IsOver == true) StopAll();
        _onTurn!(_woke);
        if (origins.Version != _addresses) OnAddresses();
        while (_waiting.First is { } oldest && oldest.Deadline <= _woke) oldest.TimeOut(_woke);
        while (_connecting.First is { } slow && slow.ConnectDeadline <= _woke) slow.MoveOn(_woke);
        // To handle the events took time, which is no latency of what is sent next.
        WakeThinking();
        // The plan comes after the users who woke, as it begins their next runs.
        var next = Plan.Start(Now);
        _http2?.Flush();
        if (_thinking.TryPeek(out _, out var awake)) next = Math.Min(next, awake);
        if (_waiting.First is { } waiting) return Math.Min(next, waiting.Deadline);
        if (!Plan.IsOver) return next;

        while (_thinking.TryDequeue(out var user, out _)) user.Abandon();
        EndedAt = Now;
        return null;
    }

    /// <summary>Waits for events, at most until an instant, and handles them.</summary>
    public void Wait(long until)
    {
        var count = Queue.Wait(until, Now);
        // Whatever the events tell of had happened by now, however long it takes to read it all.
        _woke = Now;
        // Nothing goes on that slept past its lease; the probe ends each wait soon enough to see it end.
        if (_lease?.IsOver == true) return;
        for (var i = 0; i < count; i++) Handle(Queue[i], _woke);
    }

    /// <summary>Cuts off what is under way and ends the run; from any thread.</summary>
    public void Stop()
    {
        _isStopping = true;
        Queue.Wake();
    }

    /// <summary>Takes what begins at an instant.</summary>
    public LoadMeter MeterAt(long instant) => instant >= CountsFrom ? meter : ignored;

    public LoadUser AddUser() => makeUser(this, _users++);

    /// <summary>Null if the load has connections to too many hosts.</summary>
    /// <param name="http2">Null for HTTP/1.1.</param>
    /// <param name="replaced">Is closed, and the new one gets its number.</param>
    public LoadConnection? AddConnection(
        Origin origin, LoadUser user, Http2Options? http2 = null, LoadConnection? replaced = null)
    {
        if (origins.AddressesOf(origin) is not { } addresses) return null;
        var number = replaced?.Number ?? _connections.Count;
        // Only TLS lets a server choose.
        LoadConnection connection = http2 is null || (http2.MayFallBack && !origin.IsTls)
            ? new SocketConnection(this, origin, addresses, number, user)
            : Http2.Connect(origin, addresses, http2, number, user);
        replaced?.Dispose();
        if (replaced is null) _connections.Add(connection);
        else _connections[number] = connection;
        return connection;
    }

    /// <summary>Wakes the user at an instant, unless the load is over by then.</summary>
    public void Sleep(LoadUser user, long until) => _thinking.Enqueue(user, until);

    /// <summary>Returns the number of a new link.</summary>
    public int Add(Link link)
    {
        if (_freeLinks.TryPop(out var number))
        {
            _links[number] = link;
            return number;
        }

        _links.Add(link);
        return _links.Count - 1;
    }

    public void Remove(Link link)
    {
        if (_links[link.Number] != link) return;
        _links[link.Number] = null;
        _freeLinks.Push(link.Number);
    }

    /// <summary>Watches a new socket of a link; the key that its events have.</summary>
    public long Watch(Link link, int socket, DescriptorEvents events)
    {
        // Events of the socket before it may still be to come.
        var key = ((long)++_sockets << 32) | (uint)link.Number;
        Queue.Watch(socket, events, key);
        return key;
    }

    /// <summary>A request of the connection is under way from now on.</summary>
    public void Await(LoadConnection connection, long timeout) => _waiting.Add(connection.Waiting, timeout);

    /// <summary>The link waits for an address to answer, until its
    /// <see cref="Link.ConnectDeadline"/>.</summary>
    public void AwaitConnect(Link link, long length) => _connecting.Add(link.Connecting, length);

    public void Dispose()
    {
        foreach (var connection in _connections) connection.Dispose();
        _probe.Dispose();
        Queue.Dispose();
    }

    private void Handle((long Key, DescriptorEvents Events) told, long now)
    {
        var (key, events) = told;
        if (key == ProbeKey) _probe.Read(meter, now);
        // The lower half is the link's number.
        else if (key > 0) _links[(int)(key & int.MaxValue)]?.Handle(key, events, now);
    }

    private void OnAddresses()
    {
        _addresses = origins.Version;
        // Its owner can add links when one fails.
        for (var i = 0; i < _links.Count; i++)
            if (_links[i] is { IsLookingUp: true } link) link.LookUp();
    }

    private void StopAll()
    {
        WasCutOff = true;
        _plan!.Stop();
        while (_waiting.First is { } first) first.Stop();
    }

    // Before more are sent, the answers that came meanwhile are read.
    private void WakeThinking()
    {
        for (var wakes = 0; wakes < WakesPerTurnMax && _thinking.TryPeek(out _, out var until); wakes++)
        {
            var now = Now;
            if (until > now) return;
            _thinking.Dequeue().Wake(now);
        }
    }
}
