using System.Net;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Network;

/// <summary>One connection: how it is made and how it ends. <see cref="Up"/> and <see cref="Down"/> carry its
/// bytes.</summary>
internal sealed class TcpSocket(Internet internet, KernelCounts counts) : Watchable
{
    private const DescriptorEvents Over = DescriptorEvents.Readable | DescriptorEvents.Writable
        | DescriptorEvents.Ended | DescriptorEvents.HungUp;

    private static readonly Duration FirstSynTimeout = Duration.FromSeconds(1);

    private IPeer? _peer;

    // The kernel tells an error once.
    private int _error;
    private bool _isOver;

    // Whether the server has closed its socket, so that further bytes get a reset.
    private bool _isServerGone;

    public WireConnection? Follows { get; init; }

    public string? Source { get; set; }

    /// <summary>Null until <see cref="Connect"/>.</summary>
    public WireConnection Wire { get; private set; } = null!;

    /// <summary>Which address of its name the server has.</summary>
    public int Address { get; private set; }

    public Upstream Up => field ??= new Upstream(internet, this);

    public Downstream Down => field ??= new Downstream(internet, this);

    /// <summary>Null after a lost SYN, and without a connection.</summary>
    public Duration? ConnectTime => Wire.HasLostSyn ? null : Wire.Established - Wire.Began.At;

    /// <summary>Whether the generator still has the socket, and no reset has ended it.</summary>
    public bool IsOpen => !_isOver && Wire.Closed is null;

    protected override DescriptorEvents Ready =>
        _isOver ? Over | (_error == 0 ? 0 : DescriptorEvents.Failed)
        : _peer is null ? DescriptorEvents.None
        : (Down.HasBytes || Down.HasEnded ? DescriptorEvents.Readable : 0)
            | (Down.HasEnded ? DescriptorEvents.Ended : 0)
            | (Up.HasRoom ? DescriptorEvents.Writable : 0);

    public void Connect(int generator, IPEndPoint endpoint, Moment now)
    {
        var server = Internet.ServerAt(endpoint);
        var (number, address) = (internet.Log.Connections.Count, endpoint.Address.ToString());
        Wire = new WireConnection(number, generator, server?.Host ?? "", address, now)
        {
            Follows = Follows,
            Source = Source,
            RoundTrip = internet.Plan.RoundTrip + (internet.Plan.Jitter * 2),
        };
        internet.Log.Connections.Add(Wire);
        Address = server?.Address ?? 0;
        Traced?.Tell($"generator {generator} connects to {Wire.Host} at {endpoint}");
        SendSyn(server is not null, FirstSynTimeout);
    }

    /// <summary>Null unless somebody reads the trace.</summary>
    public TcpSocket? Traced => internet.Agenda.Traced is null ? null : this;

    public void Tell(string line) => internet.Agenda.Tell($"{Wire}: {line}");

    public int TakeError()
    {
        var error = _error;
        _error = 0;
        return error;
    }

    public int Send(ReadOnlySpan<byte> bytes, Moment now)
    {
        Invariant.Holds(_peer is not null);
        Up.Offer(bytes, _peer, now);
        if (!_isOver) return Up.Send(bytes, now);
        Traced?.Tell($"the generator cannot send {bytes.Length} bytes");
        Up.Skip(bytes.Length);
        return _error != 0 ? TakeError() : SocketResults.BrokenPipe;
    }

    // Linux first gives the bytes that it has, and tells of an orderly close also if a reset has followed.
    public int Receive(Span<byte> buffer, Moment now, out Instant stamp)
    {
        var received = Down.Receive(buffer, now, out stamp);
        if (received > 0 || Down.HasEnded) return received;
        return _isOver ? TakeError() : SocketResults.WouldWait;
    }

    /// <summary>By the generator; returns null if it had not begun to connect.</summary>
    public WireConnection? Close(Moment now)
    {
        if (Wire is null) return null;
        Traced?.Tell("the generator closes");
        Wire.Closed = now;
        // Requests that waited for it, or that it has turned away, can go elsewhere.
        now.Turn.ResumesRequests |= Wire.Requests is not [.., { Stream: 0, End.Read: not null }];
        if (_peer is { } peer) Up.Close(peer.OnClosed);
        return Wire;
    }

    /// <summary>The server sends nothing more.</summary>
    /// <param name="lingers">Whether it still reads, and throws away, what comes.</param>
    public void CloseByServer(bool lingers)
    {
        Traced?.Tell("the server closes");
        _isServerGone = !lingers;
        Down.Close();
    }

    public void ResetByServer()
    {
        Traced?.Tell("the server resets");
        _isServerGone = true;
        Down.Reset(() => Fail(Down.HasEnded ? SocketResults.BrokenPipe : SocketResults.Reset));
    }

    /// <summary>False if bytes that have arrived find no socket.</summary>
    public bool ReachesServer()
    {
        if (_isServerGone) ResetByServer();
        return !_isServerGone;
    }

    /// <summary>Something has reached the generator's kernel.</summary>
    public void OnSegment()
    {
        counts.Segments++;
        Notify();
    }

    private void SendSyn(bool isListening, Duration timeout)
    {
        if (!IsOpen) return;
        var (faults, roundTrip) = (internet.Faults, internet.DrawWay() + internet.DrawWay());
        if (faults.Has(LoadFaultKind.Silence, Address) || internet.DrawLoss())
        {
            Traced?.Tell("the SYN is lost");
            Wire.HasLostSyn = true;
            internet.Agenda.After(timeout, () => SendSyn(isListening, timeout * 2));
        }
        else if (faults.Has(LoadFaultKind.Unreachable, Address))
            internet.Agenda.After(roundTrip, () => Fail(SocketResults.HostUnreachable));
        else if (!isListening || faults.Has(LoadFaultKind.Refuse, Address)
            || faults.Has(LoadFaultKind.Crash, Address))
            internet.Agenda.After(roundTrip, () => Fail(SocketResults.Refused));
        else internet.Agenda.After(roundTrip, Establish);
    }

    private void Establish()
    {
        if (!IsOpen) return;
        Traced?.Tell("established");
        Wire.Established = internet.Agenda.Now;
        _peer = internet.Accept(this);
        OnSegment();
    }

    private void Fail(int error)
    {
        if (!IsOpen) return;
        Traced?.Tell($"the socket gets error {-error}");
        (_isOver, _error) = (true, error);
        if (Wire.EndedByServer is null) (Wire.EndedByServer, Wire.IsReset) = (internet.Agenda.Now, true);
        OnSegment();
    }
}
