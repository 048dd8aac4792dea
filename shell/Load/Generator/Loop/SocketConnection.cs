using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Speaks HTTP/1.1 over a connection that it makes, keeps and replaces.</summary>
/// <remarks>Each request is told exactly once. <see cref="EndedTry"/> decides whether it is written a second
/// time.</remarks>
internal sealed partial class SocketConnection : LoadConnection, ILinkOwner
{
    // Then other connections have their turn.
    private const int ReadsMax = 16;
    private const int WritesMax = 8;

    // A server that has kept a connection for so many responses does not close it right after the next one
    // without a word. So a request that follows at once saves the system call that looks for that.
    private const int TrustedResponsesMin = 8;
    private const long TrustedNanosecondsMax = 1_000_000;

    private enum Stage : byte { Free, Linking, Asking, Flushing, Listening, Closing }

    private readonly LoadLoop _loop;
    private readonly Link _link;
    private readonly ResponseReader _response = new();

    private Stage _stage;

    // Whether no request has been timed with the making of the link yet.
    private bool _isLinkNew;

    private int _responses;
    private long _trustedUntil;

    // When the last response came, or 0 on a new connection; and how long the server waits after a response.
    private long _answeredAt;
    private long _idleMax = long.MaxValue;

    // How many requests the last connection has carried, and how many bytes before the last one.
    private long _asked;
    private long _askedAt;

    // What of the request the socket has taken, and since when its latency counts.
    private OutgoingRequest _request = new();
    private RequestBytes _bytes;
    private long _sent;
    private long _from;
    private long _timeout;

    // The request as a proxy gets it.
    private RequestBuffer? _forwarded;

    public SocketConnection(LoadLoop loop, Origin origin, TargetAddresses addresses, UserAgent agent)
        : base(origin, agent) => (_loop, _link) = (loop, new Link(loop, origin, addresses, this));

    /// <param name="link">Becomes its own. If it is open, the first request counts as having waited for
    /// it.</param>
    public SocketConnection(LoadLoop loop, Origin origin, Link link, UserAgent agent)
        : base(origin, agent)
    {
        (_loop, _link, _isLinkNew) = (loop, link, link.IsOpen);
        link.Owner = this;
    }

    public override bool IsOpen => _link.IsOpen;

    protected override long FairDeadline => FairFrom + _timeout;

    private long FairFrom =>
        _stage > Stage.Asking ? _from : Agent.Timing.From + (_isLinkNew ? _link.Times.Delay : 0);

    public override void Send(OutgoingRequest request, long now)
    {
        Agent.Timing.Begin(now);
        TakeOver(request, now, now);
    }

    /// <summary>Like <see cref="Send"/>, for a request that its user is timing already.</summary>
    /// <param name="began">Its timeout counts from then.</param>
    public void TakeOver(OutgoingRequest request, long from, long began)
    {
        Invariant.Holds(_stage == Stage.Free);
        (_request, _from, _sent) = (request, from, 0);
        _timeout = request.TimeoutNanoseconds;
        Deadline = began + _timeout;
        _response.Begin(request.IsHead, request.Capture);
        _loop.Await(this, _timeout);
        if (IsUsable(began)) Ask();
        else Connect();
    }

    void ILinkOwner.OnLinked() => Ask();

    void ILinkOwner.OnLinkFailed(string error) => Fail(error, _loop.Now);

    void ILinkOwner.OnLinkRefused(string limit)
    {
        // What was not sent is no request.
        _stage = Stage.Free;
        End();
        Agent.OnRefused(limit);
    }

    void ILinkOwner.OnReady(DescriptorEvents events, long now)
    {
        if (_channel is not null) Listen(now);
        else if (_stage != Stage.Free) Continue(events);
        else if (!IsQuiet()) Close();
    }

    public override void TimeOut(long now)
    {
        if (TryEndClosing()) return;
        // A stream that was to be read for so long has not failed.
        if (_stage == Stage.Asking && _request.Capture?.Stream?.TryEndAtDeadline() == true)
        {
            Complete(now, isKept: false);
            return;
        }

        var waited = Math.Max(now - FairFrom, _timeout);
        Close();
        NoteFailure(now);
        End();
        Agent.OnTimedOut(waited, now);
    }

    public override void Stop()
    {
        if (TryEndClosing()) return;
        if (_stage > Stage.Asking) Agent.Timing.Got(0, 0);
        // What had not left yet never will.
        var wasSent = _stage >= Stage.Asking;
        Close();
        End();
        Agent.OnStopped(wasSent);
    }

    public override void Dispose()
    {
        Close();
        _link.Dispose();
    }

    private void Close()
    {
        _channel?.Dispose();
        (_channel, _mayHaveMessages) = (null, false);
        (_responses, _trustedUntil, _answeredAt) = (0, 0, 0);
        _link.Close();
    }

    private void Connect()
    {
        Close();
        (_stage, _isLinkNew) = (Stage.Linking, true);
        var isBrief = _request.ClosesConnection || (_asked == 1 && !_request.IsHandshake);
        _asked = 0;
        _link.Open(_request.ConnectNanoseconds, isForwardable: !_request.IsHandshake, isBrief);
    }

    // Not when the server has closed it or soon will, has sent something that nobody asked for, or has moved.
    private bool IsUsable(long now) =>
        _link.IsOpen && (_answeredAt == 0 || now - _answeredAt < _idleMax) && _link.Suits(_request)
        && (IsTrusted(now) || IsQuiet());

    private bool TryResend()
    {
        var ended = new EndedTry
        {
            IsResent = Agent.Timing.IsResent,
            IsConnectionUsed = _answeredAt != 0,
            IsClosedWithoutAnswer = !_response.HasBegun,
            Status = _response.Status,
        };
        if (!_link.MayResend(ended, _askedAt)) return false;

        Agent.Timing.Resent();
        _response.Begin(_request.IsHead, _request.Capture);
        _sent = 0;
        Connect();
        return true;
    }

    private bool IsTrusted(long now) => now < _trustedUntil && _link.Tls is not { MayHaveUnread: true };

    // TLS has messages of its own, which come at any time and are no response.
    private bool IsQuiet()
    {
        _link.Continue();
        return _link.Receive() == SocketResults.WouldWait;
    }

    private void Ask()
    {
        NoteLink();
        (_stage, _asked, _askedAt) = (Stage.Asking, _asked + 1, _link.Written);
        _bytes = _link.Forwarding is { } route ? Forwarded(route, _request.Whole) : _request.Whole;
        SendRest();
    }

    // With the whole URL and the login. The request itself has neither, so no sample shows the password.
    private RequestBytes Forwarded(ProxyRoute route, RequestBytes request)
    {
        var own = request.Own.Span;
        var (path, headers) = (own.IndexOf((byte)' ') + 1, own.IndexOf((byte)'\n') + 1);
        _forwarded ??= new RequestBuffer();
        _forwarded.Clear();
        _forwarded.Own.Add(own[..path]);
        _forwarded.Own.Add(route.UrlStart);
        _forwarded.Own.Add(own[path..headers]);
        _forwarded.Own.Add(route.LoginLine);
        _forwarded.Add(request, skipped: headers);
        return _forwarded.Written;
    }

    private void SendRest()
    {
        for (var writes = 0; writes < WritesMax && _bytes.From(_sent) is { IsEmpty: false } rest; writes++)
        {
            var sent = _link.SendSome(rest);
            _sent += sent;
            if (sent == 0 || (sent < rest.Length && _link.Tls is null)) break;
        }

        WatchUnsent();
    }

    private void Continue(DescriptorEvents events)
    {
        // The end of the connection can have come with the response.
        if ((events & DescriptorEvents.Ended) != 0) (_responses, _trustedUntil) = (0, 0);
        _link.Continue();
        if ((events & DescriptorEvents.Writable) != 0) SendRest();
        else WatchUnsent();
        if (_link.Tls is not null || (events & ~DescriptorEvents.Writable) != 0)
            ReadResponse(hasEnded: (events & DescriptorEvents.Ended) != 0);
    }

    private void ReadResponse(bool hasEnded)
    {
        // The socket does not tell what TLS holds already, so that has to be read to its end. So has a close
        // that is there: it can end the response, which must not time out before the next turn.
        var reads = _link.Tls is null && !hasEnded ? 1 : ReadsMax;
        while (reads-- > 0 && _stage == Stage.Asking)
        {
            var received = _link.Receive();
            if (received == SocketResults.WouldWait) return;
            if (received > 0) Take(received, _link.ArrivedAt(_from));
            else OnClosed(received, _loop.Now);
        }

        // Others have their turn. A socket that can be written to brings this one back at once.
        if (_link.Tls is not null && _stage == Stage.Asking) _link.Watch(wantsToWrite: true);
    }

    private void Take(int received, long now)
    {
        Agent.Timing.Received(now);
        switch (_response.Read(_loop.Buffer.AsSpan(0, received), out var used))
        {
            case ResponseProgress.Complete when _request.IsHandshake && _response.Status == 101:
                BeginMessages(_loop.Buffer.AsMemory(used, received - used), now);
                break;
            case ResponseProgress.Complete when TryResend():
                break;
            case ResponseProgress.Complete:
                Complete(now, used == received && _response.KeepsConnection && !_request.ClosesConnection);
                break;
            case ResponseProgress.Invalid:
                Fail(RequestErrors.Invalid, now);
                break;
            case ResponseProgress.TooLarge:
                Fail(RequestErrors.TooLarge, now);
                break;
            case ResponseProgress.Partial:
            default:
                break;
        }
    }

    private void OnClosed(int error, long now)
    {
        if (_link.Tls?.Fault is { } fault)
        {
            Fail(fault, now);
            return;
        }

        if (TryResend()) return;
        if (error == 0 && _response.IsCompleteAtClose()) Complete(now, false);
        // Whether such a connection is closed or reset depends on what its server had read by then.
        else if (!_response.HasBegun) Fail(RequestErrors.NoAnswer, now);
        else Fail(error == 0 ? RequestErrors.Closed : SocketErrors.Of(error), now);
    }

    private void Complete(long now, bool isKept)
    {
        if (_response.Status == ProxyRoute.LoginStatus && _link.Forwarding is not null)
        {
            // That is no response of the target.
            _response.Begin(isToHead: false);
            Fail(RequestErrors.ProxyRefused(ProxyRoute.LoginStatus), now);
            return;
        }

        if (_link.Forwarding is not null && !IsKeptByProxy()) isKept = false;
        (_answeredAt, _idleMax) = (now, _response.KeepAlive.IdleMax ?? _idleMax);
        // What is left of the request would be taken for the start of the next one.
        if (!isKept || _sent < _bytes.Length || _link.HasUnsent) Close();
        else if (_responses < TrustedResponsesMin) _responses++;
        else _trustedUntil = now + TrustedNanosecondsMax;
        Agent.Timing.Received(now);
        Agent.Timing.Answered(_response.Status);
        End();
        Agent.OnResponse(_response.Status, _response.BodyBytes, Math.Max(0, now - Agent.Timing.From), now);
    }

    // Some proxies, such as tinyproxy, close after each response unannounced. The next request would be lost.
    private bool IsKeptByProxy()
    {
        var headers = _request.Capture is { } capture ? capture.Headers : default;
        return HeaderLines.TryNext(ref headers, "Connection", out var value)
            && Ascii.EqualsIgnoreCase(value, "keep-alive"u8);
    }

    private void Fail(string error, long now)
    {
        Close();
        Agent.Timing.Failed(now);
        End();
        Agent.OnFailed(error, now);
    }

    private void NoteFailure(long now)
    {
        if (_stage > Stage.Asking) Agent.Timing.FailedToWait(_from, now);
        else Agent.Timing.Failed(now);
    }

    private void End()
    {
        if (_stage is Stage.Linking or Stage.Asking) RecordTiming();
        _stage = Stage.Free;
        Deadlines.Remove(Waiting);
    }

    private void NoteLink()
    {
        if (_isLinkNew) Agent.Timing.Linked(_link.Times);
        _isLinkNew = false;
    }

    private void RecordTiming()
    {
        NoteLink();
        Agent.Timing.Sent(_sent);
        Agent.Timing.Got(_response.HasHead ? _response.Status : 0, _response.BodyBytes);
        Agent.RecordTiming();
    }

    // A socket that can be written to brings this connection back at once.
    private void WatchUnsent() => _link.Watch(
        _link.HasUnsent || _mayHaveMessages || (_stage == Stage.Asking && _sent < _bytes.Length));
}
