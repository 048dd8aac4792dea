using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Network;

/// <summary>The kernel of one generator, with the behaviour of Linux.</summary>
internal sealed class VirtualSockets : ISockets
{
    private readonly Internet _internet;
    private readonly Processor _processor;
    private readonly int? _socketsMax;
    private readonly int _generator;
    private readonly KernelCounts _counts = new();

    // By descriptor; null where one is free.
    private readonly List<Watchable?> _files = [];
    private long _stamp;

    // What the last call has closed, and what the call before it had.
    private WireConnection? _closed;
    private WireConnection? _closedBefore;

    public VirtualSockets(Internet internet, Processor processor, int? socketsMax = null)
    {
        (_internet, _processor, _socketsMax) = (internet, processor, socketsMax);
        _generator = internet.Log.Kernels.Count;
        internet.Log.Kernels.Add(_counts);
    }

    public int Generator => _generator;

    /// <summary>The memory that the generator has read files into.</summary>
    public List<byte[]> ReadFiles { get; } = [];

    public long TimerSlack => 0;

    /// <summary>Throws for a descriptor that is not open.</summary>
    public Watchable this[int descriptor] => _files.ElementAtOrDefault(descriptor)
        ?? throw new InvalidOperationException($"descriptor {descriptor} is not open");

    public int Open(AddressFamily family)
    {
        Call();
        if (_counts.OpenSockets >= _socketsMax || _internet.Faults.Has(LoadFaultKind.NoFiles))
            return Lack(SocketResults.TooManyFiles);
        _counts.OpenSocketsMax = Math.Max(_counts.OpenSocketsMax, ++_counts.OpenSockets);
        return Add(_ => new TcpSocket(_internet, _counts) { Follows = _closedBefore });
    }

    public int Bind(int socket, SocketAddress address)
    {
        var source = ((IPEndPoint)new IPEndPoint(0, 0).Create(address)).Address.ToString();
        if (!WireConnection.OwnSources.Contains(source)) return SocketResults.ForeignAddress;
        Use(socket).Source = source;
        return 0;
    }

    public int Connect(int socket, SocketAddress address)
    {
        var own = Use(socket);
        if (_internet.Faults.Has(LoadFaultKind.NoPorts)) return Lack(SocketResults.NoPortFree);
        own.Connect(_generator, (IPEndPoint)new IPEndPoint(0, 0).Create(address), _processor.Moment());
        return SocketResults.InProgress;
    }

    public int ErrorOf(int socket) => Use(socket).TakeError();

    public int Send(int socket, ReadOnlySpan<byte> bytes)
    {
        var sent = Use(socket).Send(bytes, _processor.Moment());
        foreach (var file in ReadFiles)
            if (sent > 0 && bytes.Overlaps(file)) _counts.BytesFromFiles += sent;
        return sent;
    }

    public int Receive(int socket, Span<byte> buffer)
    {
        var received = Use(socket).Receive(buffer, _processor.Moment(), out var stamp);
        if (received > 0) _stamp = stamp.Nanoseconds;
        return received;
    }

    public long TakeArrival()
    {
        var stamp = _stamp;
        _stamp = 0;
        return stamp;
    }

    public long PeekArrival(int socket, Span<byte> scratch)
    {
        // Whoever still needs what was in there must find out.
        scratch[..Math.Min(scratch.Length, 64)].Fill(0xEE);
        return Use(socket).Down.PeekStamp(scratch.Length).Nanoseconds;
    }

    public SegmentOrder OrderOf(int socket) => Use(socket).Down.Order;

    public long? ConnectTimeOf(int socket) => Use(socket).ConnectTime?.Nanoseconds;

    public int? UnacknowledgedOf(int socket) => Use(socket).Up.Unacknowledged;

    public void Close(int socket)
    {
        var closing = Use(socket);
        // A socket that could not even begin to connect does not end the row of attempts.
        _closed = closing.Close(_processor.Moment()) ?? closing.Follows;
        _counts.OpenSockets--;
        Free(socket);
    }

    public IEventQueue NewQueue(bool mayPoll = false) => new VirtualQueue(this, _processor);

    public IEventTimer NewTimer() =>
        (VirtualTimer)this[Add(descriptor => new VirtualTimer(this, _internet.Agenda, descriptor))];

    public void Call(bool usesSocket = true)
    {
        _counts.Calls++;
        (_closedBefore, _closed) = (_closed, null);
        _processor.Call(usesSocket);
    }

    public void Free(int descriptor)
    {
        this[descriptor].Queue = null;
        _files[descriptor] = null;
    }

    private TcpSocket Use(int socket)
    {
        Call();
        return (TcpSocket)this[socket];
    }

    private int Lack(int error)
    {
        _internet.Agenda.Traced?.Tell($"generator {_generator} gets no file or port");
        _counts.Shortages++;
        return error;
    }

    // The lowest free number, so that a descriptor that is used after its close hits another socket.
    private int Add(Func<int, Watchable> make)
    {
        if (!_files.Contains(null)) _files.Add(null);
        var descriptor = _files.IndexOf(null);
        Invariant.Holds(descriptor >= 0);
        _files[descriptor] = make(descriptor);
        return descriptor;
    }
}
