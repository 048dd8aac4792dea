using System.Net;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Generator.Http;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Generator.Loop;

/// <summary>Speaks HTTP/1.1 over a connection that it makes, keeps and replaces.</summary>
/// <remarks>Each request is written at most once and told exactly once.</remarks>
internal sealed partial class SocketConnection : LoadConnection
{
    private const DescriptorEvents Reading = DescriptorEvents.Readable | DescriptorEvents.Ended;

    private const int TlsReadsMax = 16;

    private enum Stage : byte { Free, LookingUp, Connecting, Securing, Asking, Flushing, Listening, Closing }

    private readonly LoadLoop _loop;
    private readonly LoadUser _user;
    private readonly TargetAddresses _known;
    private readonly AnswerReader _answer = new();

    private Stage _stage;
    private int _socket = -1;
    private long _key;
    private DescriptorEvents _watched;
    private TlsSession? _tls;
    private IPEndPoint? _endpoint;
    private AddressList? _addresses;

    // Where the next connection is tried, which of these is next, and what tells best why none was made.
    private IReadOnlyList<IPEndPoint> _endpoints = [];
    private int _next;
    private int _error;
    private int _errorWeight;

    // What of the request the socket has taken, and since when its latency counts.
    private OutgoingRequest _request = new();
    private int _sent;
    private long _from;
    private long _timeout;

    /// <param name="user">Is told how each request ends.</param>
    public SocketConnection(
        LoadLoop loop, Origin origin, TargetAddresses addresses, int number, LoadUser user)
        : base(origin, number)
    {
        (_loop, _known, _user) = (loop, addresses, user);
        Connecting = new LinkedListNode<SocketConnection>(this);
    }

    /// <summary>Its place among those that wait for an address to answer.</summary>
    public LinkedListNode<SocketConnection> Connecting { get; }

    /// <summary>When the next address is tried.</summary>
    public long ConnectDeadline { get; private set; }

    public override bool IsOpen => _socket >= 0;

    public bool IsLookingUp => _stage == Stage.LookingUp;

    public override void Send(OutgoingRequest request, long from, long now)
    {
        Invariant.Holds(_stage == Stage.Free);
        (_request, _from, _sent) = (request, from, 0);
        _timeout = request.TimeoutNanoseconds;
        Deadline = now + _timeout;
        _answer.Begin(request.IsHead, request.Capture);
        _loop.Await(this, _timeout);
        if (_socket >= 0 && !IsUsable()) Close();
        if (_socket < 0) LookUp();
        else Ask();
    }

    /// <summary>Takes up a request that waits for the target's name.</summary>
    public void LookUp()
    {
        _stage = Stage.LookingUp;
        if (_known.Current is not { } addresses) return;
        if (addresses.IsForbidden)
        {
            EndUnsent(RequestErrors.NotAllowed);
            return;
        }

        // A failed look-up is not taken for an answer twice: the next one may find something.
        if (addresses.IsEmpty && addresses == _addresses) return;
        _addresses = addresses;
        if (addresses.IsEmpty)
        {
            Fail(RequestErrors.NameNotResolved);
            return;
        }

        _endpoints = _known.InOrder(addresses, Number, MonotonicClock.Nanoseconds);
        (_next, _error, _errorWeight) = (0, 0, 0);
        Connect();
    }

    /// <summary>Gives up an address that does not answer, if there is another one.</summary>
    public void MoveOn(long now)
    {
        Deadlines.Remove(Connecting);
        _known.Avoid(_endpoint!, now);
        if (_next == _endpoints.Count) return;
        Note(SocketResults.TimedOut);
        Connect();
    }

    /// <summary>Goes on after events of its socket; those of an earlier one are ignored.</summary>
    public void OnReady(long key, DescriptorEvents events, long now)
    {
        if (key != _key) return;
        if (_stage == Stage.Connecting) OnConnected();
        else if (_channel is not null) Listen(now);
        else if (_stage != Stage.Free) Continue(events, now);
        else if (!IsQuiet()) Close();
    }

    public override void TimeOut(long now)
    {
        if (TryEndClosing()) return;
        Close();
        End();
        _user.OnTimedOut(Math.Max(now - _from, _timeout), now);
    }

    public override void Stop()
    {
        if (TryEndClosing()) return;
        // What had not left yet never will.
        var wasSent = _stage >= Stage.Asking;
        Close();
        End();
        _user.OnStopped(wasSent);
    }

    public override void Dispose() => Close();

    private void Close()
    {
        _channel?.Dispose();
        (_channel, _plain, Ended) = (null, null, null);
        _tls?.Dispose();
        _tls = null;
        Deadlines.Remove(Connecting);
        if (_socket >= 0) Os.Sockets.Close(_socket);
        _socket = -1;
        _key = -1;
    }

    // Not when the server has closed it, has sent something that nobody asked for, or has another address.
    private bool IsUsable()
    {
        var addresses = _known.Current;
        if (addresses != _addresses && addresses is { IsEmpty: false })
        {
            if (!addresses.Has(_endpoint!)) return false;
            _addresses = addresses;
        }

        return IsQuiet();
    }

    // TLS has messages of its own, which come at any time and are no answer.
    private bool IsQuiet()
    {
        _tls?.Continue();
        return Receive() == SocketResults.WouldWait;
    }

    // Tries one address after another.
    private void Connect()
    {
        while (_next < _endpoints.Count)
        {
            Close();
            (_endpoint, _stage) = (_endpoints[_next++], Stage.Connecting);
            _socket = Os.Sockets.Open(_endpoint.AddressFamily);
            var error = _socket < 0 ? _socket : Os.Sockets.Connect(_socket, _endpoint.Serialize());
            if (error is 0 or SocketResults.InProgress)
            {
                _key = _loop.Watch(this, _socket, _watched = DescriptorEvents.Writable);
                ConnectDeadline = MonotonicClock.Nanoseconds + _request.ConnectNanoseconds;
                _loop.AwaitConnect(this, _request.ConnectNanoseconds);
                return;
            }

            Note(error);
        }

        if (RequestErrors.OwnLimit(_error) is { } limit) EndUnsent(limit);
        else Fail(RequestErrors.Of(_error));
    }

    private void Note(int error)
    {
        var weight = RequestErrors.WeightOf(error, _endpoint!.AddressFamily);
        if (weight > _errorWeight) (_error, _errorWeight) = (error, weight);
    }

    private void OnConnected()
    {
        var error = Os.Sockets.ErrorOf(_socket);
        if (error != 0)
        {
            Note(error);
            Connect();
            return;
        }

        Deadlines.Remove(Connecting);
        _known.Trust(_endpoint!);
        Watch(Reading);
        if (!Origin.IsTls)
        {
            Ask();
            return;
        }

        _stage = Stage.Securing;
        _tls = new TlsSession(_socket, Origin.ServerName, _loop.Tls);
        Secure();
    }

    private void Secure()
    {
        if (_tls!.IsSecured == true) Ask();
        else if (_tls.IsSecured == false)
            Fail(_tls.Error == 0 ? RequestErrors.TlsFailed : RequestErrors.Of(_tls.Error));
        else WatchUnsent();
    }

    private void Ask()
    {
        _stage = Stage.Asking;
        if (_tls is null)
        {
            SendRest();
            return;
        }

        _sent = _request.Bytes.Length;
        _tls.Send(_request.Bytes);
        WatchUnsent();
    }

    private void SendRest()
    {
        var sent = Os.Sockets.Send(_socket, _request.Bytes.Span[_sent..]);
        if (sent > 0) _sent += sent;
        // After an error nothing more can be sent; there may be an answer all the same.
        else if (sent != SocketResults.WouldWait) _sent = _request.Bytes.Length;
        WatchUnsent();
    }

    private void Continue(DescriptorEvents events, long now)
    {
        _tls?.Continue();
        if (_stage == Stage.Securing)
        {
            Secure();
            return;
        }

        if (_tls is not null) WatchUnsent();
        else if (events.HasFlag(DescriptorEvents.Writable) && _sent < _request.Bytes.Length) SendRest();
        if (_tls is not null || (events & ~DescriptorEvents.Writable) != 0) ReadAnswer(now);
    }

    private void ReadAnswer(long now)
    {
        // The socket does not tell what TLS holds already, so that has to be read to its end.
        var reads = _tls is null ? 1 : TlsReadsMax;
        while (reads-- > 0 && _stage == Stage.Asking)
        {
            var received = Receive();
            if (received == SocketResults.WouldWait) return;
            if (received > 0) Take(received, now);
            else OnClosed(received, now);
        }

        // Others have their turn. A socket that can be written to brings this one back at once.
        if (_tls is not null && _stage == Stage.Asking) Watch(Reading | DescriptorEvents.Writable);
    }

    private void Take(int received, long now)
    {
        switch (_answer.Read(_loop.Buffer.AsSpan(0, received), out var used))
        {
            case AnswerProgress.Complete when _request.IsHandshake && _answer.Status == 101:
                BeginMessages(_loop.Buffer.AsMemory(used, received - used), now);
                break;
            case AnswerProgress.Complete:
                Complete(now, used == received && _answer.KeepsConnection && !_request.ClosesConnection);
                break;
            case AnswerProgress.Invalid:
                Fail(RequestErrors.Invalid);
                break;
            case AnswerProgress.TooLarge:
                Fail(RequestErrors.TooLarge);
                break;
            case AnswerProgress.Partial:
            default:
                break;
        }
    }

    private void OnClosed(int error, long now)
    {
        if (error == 0 && _answer.IsCompleteAtClose()) Complete(now, false);
        // Whether such a connection is closed or reset depends on what its server had read by then.
        else if (!_answer.HasBegun) Fail(RequestErrors.NoAnswer);
        else Fail(error == 0 ? RequestErrors.Closed : RequestErrors.Of(error));
    }

    private void Complete(long now, bool isKept)
    {
        // What is left of the request would be taken for the start of the next one.
        if (!isKept || _sent < _request.Bytes.Length || _tls is { HasUnsent: true }) Close();
        End();
        _user.OnAnswer(_answer.Status, _answer.BodyBytes, now - _from, now);
    }

    private void Fail(string error)
    {
        Close();
        End();
        _user.OnFailed(error, MonotonicClock.Nanoseconds);
    }

    private void EndUnsent(string limit)
    {
        Close();
        End();
        _user.OnRefused(limit);
    }

    private void End()
    {
        _stage = Stage.Free;
        Deadlines.Remove(Waiting);
    }

    private int Receive() =>
        _tls is null ? Os.Sockets.Receive(_socket, _loop.Buffer) : _tls.Receive(_loop.Buffer);

    private void WatchUnsent()
    {
        var isUnsent = _tls?.HasUnsent ?? _plain?.HasUnsent ?? _sent < _request.Bytes.Length;
        Watch(isUnsent ? Reading | DescriptorEvents.Writable : Reading);
    }

    private void Watch(DescriptorEvents events)
    {
        if (_watched == events) return;
        _watched = events;
        _loop.Queue.Change(_socket, events, _key);
    }
}
