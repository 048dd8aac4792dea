using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.Generator.Steps;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Runs one <see cref="LoadMachine"/>: sends its requests and reads the responses over many
/// connections, and never waits for one of them.</summary>
internal sealed class LoadLoop : IDisposable
{
    public const int CountMax = 1 << IndexBits;

    // One read takes a response of 100 kB, also with TLS.
    private const int BufferBytes = 160 * 1024;

    // From its low end, a key has the loop's index, the link's number, and a count of the loop's sockets.
    // The key of the probe has only the index.
    private const int IndexBits = 8;
    private const int LinkBits = 24;

    // Before more are sent, the responses that came meanwhile are read.
    private const int TicksPerTurnMax = 32;

    private readonly LoadMachine _machine;
    private readonly Outbox<LoadEffect> _effects = new();
    private readonly ShownRequests _shown;

    // By the numbers of their users.
    private readonly List<UserAgent?> _agents = [];

    // By their lanes.
    private readonly List<UserAgent?> _parallelAgents = [];
    private readonly HashSet<LoadConnection> _connections = [];
    private readonly DeadlineQueue<LoadConnection> _waiting = new(connection => connection.Deadline);

    // For addresses that do not answer.
    private readonly DeadlineQueue<Link> _connecting = new(link => link.ConnectDeadline);

    // By number; null where a number is free.
    private readonly List<Link?> _links = [];
    private readonly Stack<int> _freeLinks = new();

    private readonly LagProbe _probe;
    private readonly bool _needsWall;
    private readonly int _index;
    private IEventQueue? _queue;
    private Http2Pool? _http2;
    private WorkloadLease? _lease;
    private RampHold? _hold;
    private Action<List<LoggedRequest>>? _takeLog;

    // All that had come by then is read, so only earlier deadlines have passed.
    private long _polled;
    private int _addresses;
    private int _sockets;
    private bool _isPerforming;
    private volatile bool _isStopping;

    /// <param name="index">Among the <paramref name="loops"/> of the load.</param>
    /// <param name="requests">Of each step, only for this loop.</param>
    public LoadLoop(
        Origins origins, SharedLoad load, int index, int loops, StepRequest[] requests, ShownRequests shown,
        ResponseParts parts)
    {
        (Origins, Requests, _shown) = (origins, requests, shown);
        (Host, Sockets) = (origins.Host, origins.Host.Sockets);
        var scenario = load.Program.Scenario;
        _machine = new LoadMachine(load, index, loops, parts, _effects, new Duration(Sockets.TimerSlack));
        (Http2Options, ShowsAll) = (Http2Options.Of(scenario), load.Config.IsOnce);
        Sources = new SourceAddresses(Sockets, scenario.SourceAddresses, index, _machine.OnNote);
        _needsWall = scenario.NeedsTime;
        (_probe, _index) = (new LagProbe(Host), index);
    }

    /// <summary>That of its <see cref="LoopGroup"/>.</summary>
    public IEventQueue Queue => _queue!;

    /// <summary>Its sockets and its probe.</summary>
    public int DescriptorsMax => _links.Count + 1;

    public bool IsOutOfLease => _lease?.IsOver == true;

    /// <summary>What was received last, whoever received it.</summary>
    public byte[] Buffer { get; } = GC.AllocateUninitializedArray<byte>(BufferBytes, pinned: true);

    public ILoadHost Host { get; }

    public ISockets Sockets { get; }

    public SourceAddresses Sources { get; }

    /// <summary>Reads the monotonic clock.</summary>
    public long Now => Host.Nanoseconds;

    public Origins Origins { get; }

    public TlsSettings Tls => Origins.Tls;

    /// <summary>By the index of a step.</summary>
    public StepRequest[] Requests { get; }

    /// <summary>Null for HTTP/1.1.</summary>
    public Http2Options? Http2Options { get; }

    public Http2Pool Http2 => _http2 ??= new Http2Pool(this);

    /// <summary>Whether every request is shown, and all of it.</summary>
    public bool ShowsAll { get; }

    /// <summary>Which loop an event is for.</summary>
    public static int IndexIn(long key) => (int)(key & (CountMax - 1));

    /// <param name="take">Gets the requests of each turn, on the loop's thread.</param>
    public void LogTo(Action<List<LoggedRequest>> take, bool wantsOnlyFailures) =>
        (_takeLog, _machine.Log) = (take, new RequestLog(wantsOnlyFailures));

    public void Begin(long now, WallTime wall, WorkloadLease? lease, RampHold? hold)
    {
        (_polled, _lease, _hold) = (now, lease, hold);
        _machine.Begin(new Instant(now), wall);
        _probe.Begin();
    }

    /// <summary>Another queue tells its events from now on; null for none.</summary>
    public void MoveTo(IEventQueue? queue)
    {
        Move(_probe.Descriptor, DescriptorEvents.Readable, _index);
        foreach (var link in _links)
            if (link?.Watched is var (socket, events, key)) Move(socket, events, key);
        _queue = queue;

        void Move(int descriptor, DescriptorEvents events, long key)
        {
            _queue?.Forget(descriptor);
            queue?.Watch(descriptor, events, key);
        }
    }

    /// <summary>Does what is due. Returns when it needs its next turn; null once the load is over and every
    /// request has ended.</summary>
    /// <param name="polled">It has got all events from before this instant.</param>
    public long? Prepare(long polled)
    {
        _polled = Math.Max(_polled, polled);
        if (_isStopping || IsOutOfLease) StopAll();
        if (_hold is not null) _machine.Hold(_hold.IsOn, new Instant(_polled));
        if (Origins.Version != _addresses) OnAddresses();
        while (_waiting.First is { } oldest && oldest.Deadline <= _polled)
        {
            if (oldest.TryExtend()) _waiting.Postpone(oldest.Waiting);
            else oldest.TimeOut(_polled);
        }

        while (_connecting.First is { } slow && slow.ConnectDeadline <= _polled) slow.MoveOn(_polled);
        Tick();
        _http2?.Flush();
        PassLog();

        var next = _machine.NextDeadline.Nanoseconds;
        if (_waiting.First is { } waiting) return Math.Min(next, waiting.Deadline);
        if (!_machine.IsOver) return next;
        _machine.End(new Instant(Now));
        PassLog();
        return null;
    }

    public void Handle(long key, DescriptorEvents events, long now)
    {
        if (key == _index) _probe.Read(_machine, now);
        else _links[(int)((key >> IndexBits) & ((1 << LinkBits) - 1))]?.Handle(key, events, now);
    }

    /// <summary>Its next turn cuts off what is under way and ends the run; from any thread.</summary>
    public void Stop() => _isStopping = true;

    /// <inheritdoc cref="LoadMachine.Numbers"/>
    public LoadNumbers Numbers() => _machine.Numbers(new Instant(Now));

    /// <summary>Does what the machine has asked for. What fails at once asks for more, which the outermost
    /// call does.</summary>
    public void Perform()
    {
        if (_effects.Count == 0 || _isPerforming) return;
        _isPerforming = true;
        for (var i = 0; i < _effects.Count; i++) AgentOf(_effects[i]).Perform(_effects[i]);
        _effects.Clear();
        _isPerforming = false;
    }

    /// <summary>Sends the user's own steps.</summary>
    public UserAgent AgentOf(LoadUser user)
    {
        while (_agents.Count <= user.Number) _agents.Add(null);
        return _agents[user.Number] ??= new UserAgent(this, user, new Visitor(this));
    }

    /// <inheritdoc cref="ShownRequests.Take"/>
    public void Show(SeenRequest seen, Duration after) => _shown.Take(seen, after);

    /// <summary>Null if the load has connections to too many hosts.</summary>
    /// <param name="http2">Null for HTTP/1.1.</param>
    public LoadConnection? AddConnection(Origin origin, UserAgent agent, Http2Options? http2 = null)
    {
        if (Origins.AddressesOf(origin) is not { } addresses) return null;

        // Only TLS lets a server choose.
        LoadConnection connection = http2 is null || (http2.MayFallBack && !origin.IsTls)
            ? new SocketConnection(this, origin, addresses, agent)
            : Http2.Connect(origin, addresses, http2, agent);
        _connections.Add(connection);
        return connection;
    }

    public void Remove(LoadConnection connection)
    {
        _connections.Remove(connection);
        connection.Dispose();
    }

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
        var key = ((((long)++_sockets << LinkBits) | (uint)link.Number) << IndexBits) | (uint)_index;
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
    }

    private void OnAddresses()
    {
        _addresses = Origins.Version;
        // Its owner can add links when one fails.
        for (var i = 0; i < _links.Count; i++)
            if (_links[i] is { IsLookingUp: true } link) link.LookUp();
    }

    private void StopAll()
    {
        _machine.Stop(new Instant(Now));
        while (_waiting.First is { } first) first.Stop();
    }

    private void PassLog()
    {
        if (_machine.Log?.Ended is not [_, ..] ended) return;

        _takeLog!(ended);
        ended.Clear();
    }

    private void Tick()
    {
        for (var ticks = 0; ticks < TicksPerTurnMax; ticks++)
        {
            var now = new Instant(Now);
            var verdict = _machine.Tick(now, _needsWall ? Host.Wall : default);
            Perform();
            if (verdict == TickVerdict.ReadFirst || _machine.NextDeadline > now) return;
        }
    }

    private UserAgent AgentOf(in LoadEffect effect)
    {
        var own = AgentOf(effect.User);
        if (effect.Requester is not ParallelRequest request) return own;

        while (_parallelAgents.Count <= request.Lane) _parallelAgents.Add(null);
        var agent = _parallelAgents[request.Lane] ??= new UserAgent(this, request, own.Visitor);
        agent.Serve(request, own.Visitor);
        return agent;
    }
}
