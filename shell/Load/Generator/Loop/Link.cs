using System.Net;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Is told what becomes of a <see cref="Link"/>, possibly before <see cref="Link.Open"/>
/// returns.</summary>
internal interface ILinkOwner
{
    /// <summary>Bytes can be sent.</summary>
    void OnLinked();

    /// <summary>The link could not be made, and is closed.</summary>
    void OnLinkFailed(string error);

    /// <summary>A limit of this machine kept the link from being made. It is closed.</summary>
    void OnLinkRefused(string limit);

    /// <summary>The socket of an open link has events.</summary>
    void OnReady(DescriptorEvents events, long now);
}

/// <summary>A stream of bytes to a server: it looks the name up, tries one address after another, asks a
/// proxy for a tunnel, and agrees on TLS. It can be opened again after it was closed.</summary>
/// <remarks>Its owner keeps the deadline for all of this.
/// After half of the request's timeout, at most 2 s, it tries the next address. For 30 s, all connections
/// then try the dead address last.</remarks>
internal sealed partial class Link : IDisposable
{
    private enum Stage : byte { Closed, LookingUp, Connecting, Tunnelling, Securing, Open }

    private readonly LoadLoop _loop;
    private readonly Origin _origin;
    private readonly TargetAddresses _known;

    private Stage _stage;
    private long _key = -1;
    private IPEndPoint? _endpoint;
    private AddressList? _addresses;
    private long _connectNanoseconds;
    private TlsTicket? _ticket;
    private bool _asksForHost;
    private bool _isBrief;
    private ConnectTries _tries;

    /// <param name="offer">What TLS offers to the server.</param>
    public Link(
        LoadLoop loop, Origin origin, TargetAddresses addresses, ILinkOwner owner,
        HttpOffer offer = HttpOffer.Http1)
    {
        (_loop, _origin, _known, Offer, Owner) = (loop, origin, addresses, offer, owner);
        (_route, _tries) = (loop.Origins.RouteTo(origin), new(addresses.Shares));
        Connecting = new LinkedListNode<Link>(this);
        Number = loop.Add(this);
    }

    public ILinkOwner Owner { get; set; }

    /// <summary>What the next TLS handshake offers.</summary>
    public HttpOffer Offer { get; set; }

    /// <summary>Unique among the links of its loop.</summary>
    public int Number { get; }

    /// <summary>Its place among those that wait for an address to answer.</summary>
    public LinkedListNode<Link> Connecting { get; }

    /// <summary>When the next address is tried.</summary>
    public long ConnectDeadline { get; private set; }

    public bool IsOpen => _stage == Stage.Open;

    public bool IsLookingUp => _stage == Stage.LookingUp;

    /// <summary>How far the last <see cref="Open"/> came, and when.</summary>
    public LinkTimes Times { get; private set; }

    /// <param name="connectNanoseconds">For one of several addresses to answer.</param>
    /// <param name="isForwardable">Whether a proxy can read what is sent and pass it on, unless there is
    /// TLS.</param>
    /// <param name="isBrief">Whether it will probably carry one request only.</param>
    public void Open(long connectNanoseconds, bool isForwardable = false, bool isBrief = false)
    {
        Close();
        _isBrief = isBrief;
        _needsTunnel = _route is not null && (_origin.IsTls || !isForwardable);
        (_stage, _connectNanoseconds) = (Stage.LookingUp, connectNanoseconds);
        Times = new LinkTimes(_origin.IsTls);
        LookUp();
    }

    /// <summary>Goes on if the name is known by now.</summary>
    public void LookUp()
    {
        if (!PassesGuard() || _known.Current is not { } addresses) return;
        if (addresses.IsForbidden)
        {
            Refuse(_route is null ? RequestErrors.NotAllowed : RequestErrors.ProxyNotAllowed);
            return;
        }

        // A failed look-up is not taken for an answer twice: the next one may find something.
        if (addresses.IsEmpty && addresses == _addresses) return;
        _addresses = addresses;
        if (addresses.IsEmpty)
        {
            FailToReach(RequestErrors.NameNotResolved);
            return;
        }

        Times = Times with { Resolved = _loop.Now };
        _tries.Clear();
        Connect();
    }

    /// <summary>Gives up an address that does not answer, if there is another one.</summary>
    public void MoveOn(long now)
    {
        Deadlines.Remove(Connecting);
        _known.Shares.Avoid(_endpoint!, now);
        if (_tries.Addresses.Count == _addresses!.Endpoints.Count) return;
        _tries.Fail(SocketResults.TimedOut);
        Connect();
    }

    /// <summary>Whether it is new enough for the request, the name still has the address that it is connected
    /// to, and load may still go there.</summary>
    public bool Suits(OutgoingRequest request)
    {
        if (IsServerForbidden || Times.Resolved < request.ConnectedSince) return false;
        var addresses = _known.Current;
        if (addresses == _addresses || addresses is not { IsEmpty: false }) return true;
        if (!addresses.Has(_endpoint!)) return false;
        _addresses = addresses;
        return true;
    }

    public void Close()
    {
        Tls?.Dispose();
        _wire?.Dispose();
        (Tls, _wire, _arrivals, _arrived) = (null, null, default, 0);
        Deadlines.Remove(Connecting);
        if (_socket >= 0) _loop.Sockets.Close(_socket);
        if (_endpoint is not null) _known.Shares.Leave(_endpoint);
        (_socket, _key, _endpoint, _stage) = (-1, -1, null, Stage.Closed);
    }

    /// <summary>Closes it for good, so that another link can have its number.</summary>
    public void Dispose()
    {
        Close();
        _ticket?.Dispose();
        _loop.Remove(this);
    }

    private void GoOn()
    {
        if (_stage == Stage.Connecting)
        {
            OnConnected();
            return;
        }

        Continue();
        if (_stage == Stage.Tunnelling) ReadTunnelResponse();
        else Secure();
    }

    // Tries one address after another.
    private void Connect()
    {
        while (true)
        {
            Close();
            _endpoint = _known.Shares.Take(_addresses!, _tries.Addresses, _isBrief, _loop.Now);
            if (_endpoint is null) break;
            _tries.Addresses.Add(_endpoint);
            _stage = Stage.Connecting;
            _socket = _loop.Sockets.Open(_endpoint.AddressFamily);
            var error = _socket < 0 ? _socket : _loop.Sources.Connect(_socket, _endpoint);
            if (error is 0 or SocketResults.InProgress)
            {
                _key = _loop.Watch(this, _socket, _watched = DescriptorEvents.Writable);
                ConnectDeadline = _loop.Now + _connectNanoseconds;
                _loop.AwaitConnect(this, _connectNanoseconds);
                return;
            }

            _tries.Fail(error);
        }

        if (SocketErrors.OwnLimit(_tries.Error, _loop.Host.OpenFilesMax) is { } limit) Refuse(limit);
        else FailToReach(SocketErrors.Of(_tries.Error));
    }

    private void OnConnected()
    {
        LeaveOutDelay();
        var error = _loop.Sockets.ErrorOf(_socket);
        if (error != 0)
        {
            _tries.Fail(error);
            Connect();
            return;
        }

        Deadlines.Remove(Connecting);
        _known.Shares.Tell(_endpoint!, isConnected: true);
        _wire = new SocketStream(_loop.Sockets, _socket);
        Watch(wantsToWrite: false);
        if (_needsTunnel) AskForTunnel();
        else OnReached();
    }

    private void OnReached()
    {
        LeaveOutDelay();
        Times = Times with { Connected = _loop.Now };
        if (!_origin.IsTls)
        {
            BeReady(Times.Connected);
            return;
        }

        _stage = Stage.Securing;
        var (host, server) = (_origin.Host, _origin.ServerName);
        var names = _asksForHost ? ServerNames.Of(host, server) : ServerNames.Of(server, host);
        Tls = _loop.Tls.Begin(_wire!, names, Offer, _ticket ??= new TlsTicket());
        NoteArrival();
        Secure();
    }

    private void Secure()
    {
        if (Tls!.IsSecured == true) BeReady(_loop.Now);
        else if (Tls.IsSecured is null) WatchUnsent();
        else if (!TryOtherName(Tls.Failure)) Fail(Tls.Failure);
    }

    // A server may know only the name in the URL, which curl asks for, and not that in the Host header.
    private bool TryOtherName(string error)
    {
        if (_origin.ServerName == _origin.Host || !TlsErrors.MayBeAboutName(error)) return false;
        _asksForHost = !_asksForHost;
        if (!_asksForHost) return false;
        (Times, _delay) = (Times with { Connected = 0 }, 0);
        _tries.Addresses.Clear();
        Connect();
        return true;
    }

    private void BeReady(long now)
    {
        LeaveOutDelay();
        (_stage, Times) = (Stage.Open, Times with { Ready = now });
        Owner.OnLinked();
    }

    private void Fail(string error)
    {
        LeaveOutDelay();
        Close();
        Owner.OnLinkFailed(error);
    }

    private void Refuse(string limit)
    {
        Close();
        Owner.OnLinkRefused(limit);
    }
}
