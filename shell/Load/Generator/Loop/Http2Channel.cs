using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Http2;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>One TCP connection of a group: moves bytes between a link and a session, and keeps the requests
/// that are not written yet. It can be opened again after it was closed.</summary>
/// <remarks>A request moves to another channel only if it is not written yet, or if the server has not taken
/// it.</remarks>
internal sealed class Http2Channel(LoadLoop loop, Http2Group group) : ILinkOwner, IDisposable
{
    // Then other connections have their turn.
    private const int TlsReadsMax = 16;
    private const int WritesMax = 16;

    private readonly LinkedList<Http2Connection> _queue = new();
    private readonly List<Http2Stream> _ended = [];
    private Link? _link;

    // Null until the link is open.
    private Http2Session? _session;
    private long _heardAt;
    private bool _isDeferred;
    private bool _isReading;
    private bool _isReminded;
    private bool _hasMoreToRead;

    public bool IsClosed { get; private set; } = true;

    public bool HasRoom => !IsClosed && _session is not { IsRetired: true } && Load < LoadMax;

    private int Load => _queue.Count + (_session?.Count ?? 0);

    // While the server allows no stream at all, one request waits here for it to allow some.
    private int LoadMax => Math.Max(1, _session?.StreamsMax ?? group.StreamsMax);

    private bool IsShared => group.Options.Streams > 1;

    public void Open(Http2Connection first)
    {
        (IsClosed, _heardAt) = (false, 0);
        Add(first, isNew: false);
        var offer = group.Options.MayFallBack ? HttpOffer.Both : HttpOffer.Http2;
        _link ??= new Link(loop, group.Origin, group.Addresses, this, offer);
        _link.Open(first.Stream.Request.ConnectNanoseconds, isBrief: first.Stream.Request.ClosesConnection);
    }

    /// <param name="isNew">Whether the request has not waited for anything yet.</param>
    public void Add(Http2Connection request, bool isNew)
    {
        var isLater = _session is not null && (IsShared || _isReading || !isNew);
        (request.Channel, request.IsBatched) = (this, isLater && isNew);
        _queue.AddLast(request.Queued);
        if (isLater) Defer();
        else Write();
    }

    /// <summary>Takes no more requests if it is too old, or the server's name has lost its address.</summary>
    public void RetireUnlessItSuits(OutgoingRequest request)
    {
        if (_session is { IsRetired: false } && !_link!.Suits(request)) Retire();
    }

    /// <summary>Takes no more requests, and closes when those that are written have ended.</summary>
    public void Retire()
    {
        _session?.Retire();
        Defer();
    }

    /// <inheritdoc cref="Http2Session.ResetLeft"/>
    public void ResetLeft(long now)
    {
        _isReminded = false;
        _session?.ResetLeft(now);
        Defer();
    }

    /// <summary>Gives a request up. It sends nothing yet, as others may be given up too.</summary>
    /// <param name="suspectSince">When it began, if it has taken too long.</param>
    public void Cancel(Http2Connection request, long? suspectSince)
    {
        var isWritten = request.Stream.Id != 0;
        if (isWritten) _session!.Cancel(request.Stream);
        else _queue.Remove(request.Queued);
        if (_session is null)
        {
            request.NoteLink(_link!.Times, isOwn: !IsClosed);
            Shut();
        }
        // A connection that is silent, or takes no request, may be dead.
        else if (suspectSince is { } since && (!isWritten || _heardAt < since))
        {
            _session.Retire();
        }

        Defer();
    }

    /// <summary>Does what was deferred.</summary>
    public void Flush()
    {
        _isDeferred = false;
        if (IsClosed) PassOn();
        else Write();
    }

    void ILinkOwner.OnLinked()
    {
        if (_link!.Tls is not { IsHttp2: false })
        {
            NoteLink();
            _session = new Http2Session(group.Origin.IsTls);
            // The server's settings can have come with the end of the handshake.
            _hasMoreToRead = _link.Tls is not null;
            Write();
        }
        else if (group.Options.MayFallBack) FallBack();
        else ((ILinkOwner)this).OnLinkFailed(RequestErrors.NoHttp2);
    }

    void ILinkOwner.OnLinkFailed(string error)
    {
        NoteLink();
        Shut();
        var now = loop.Now;
        foreach (var request in TakeQueue()) request.Fail(error, now);
    }

    void ILinkOwner.OnLinkRefused(string limit)
    {
        Shut();
        foreach (var request in TakeQueue()) request.Refuse(limit);
    }

    void ILinkOwner.OnReady(DescriptorEvents events, long now)
    {
        var session = _session!;
        _link!.Continue();
        var mayRead = _link.Tls is not null || events != DescriptorEvents.Writable;
        var ended = mayRead ? Read(session, ref now) : null;
        var unanswered = ended is null ? RequestErrors.NoHttp2 : _link.Tls?.Fault ?? RequestErrors.NoAnswer;
        if (ended is not null) session.OnClosed(ended, unanswered);
        Learn(session);
        while (session.TryTakeEnded(out var stream))
        {
            stream.IsToResend = _link.MayResend(DescribeEnd(session, stream), stream.WrittenBefore);
            _ended.Add(stream);
        }

        if (session.IsBroken) Close(session);
        // Nothing was agreed with this server, and the next connection would fare no better.
        if (session is { IsBroken: true, StreamsMax: null })
            foreach (var request in TakeQueue()) request.Fail(unanswered, now);

        // A user can send its next request from here, or leave the group.
        _isReading = true;
        foreach (var stream in _ended) stream.OnEnded(now);
        _ended.Clear();
        _isReading = false;
        if (IsClosed) PassOn();
        else if (IsShared) Defer();
        else Write();
    }

    public void Dispose()
    {
        if (_session is { } session) Close(session);
        Shut();
        _link?.Dispose();
    }

    // Returns how the connection has ended, if it has. The time becomes that of the newest bytes.
    private string? Read(Http2Session session, ref long now)
    {
        // The socket does not tell what TLS holds already, so that has to be read to its end.
        var isTls = _hasMoreToRead = _link!.Tls is not null;
        for (var reads = isTls ? TlsReadsMax : 1; reads > 0 && !session.IsBroken; reads--)
        {
            var received = _link.Receive();
            if (received == SocketResults.WouldWait)
            {
                _hasMoreToRead = false;
                break;
            }

            if (received <= 0) return _link.NameOfEnd(received);
            _heardAt = now = _link.ArrivedAt(_link.Times.Ready - 1);
            session.Receive(loop.Buffer.AsSpan(0, received), now);
        }

        return null;
    }

    private void Learn(Http2Session session)
    {
        group.StreamsMax = session.StreamsMax ?? group.StreamsMax;
        if (session.RequestsTaken is { } taken) group.RequestsMax = taken;
        if (session.NeedsHttp1 && group.Options.MayFallBack) group.FallBack();
    }

    private EndedTry DescribeEnd(Http2Session session, Http2Stream stream) => new()
    {
        IsResent = stream.Timing.IsResent,
        IsConnectionUsed = stream.Id > 1,
        IsClosedWithoutAnswer = stream.Error == RequestErrors.NoAnswer,
        Status = stream.Status,
        IsTurnedAway = session.WasTurnedAway(stream),
        NeedsHttp1 = stream.NeedsHttp1,
        MayFallBack = group.Options.MayFallBack,
    };

    private void Write()
    {
        if (_session is not { } session) return;
        OpenStreams(session);
        if (session is { IsRetired: true, Count: 0 })
        {
            Close(session);
            PassOn();
            return;
        }

        if (session.HasLeft && !_isReminded)
        {
            _isReminded = true;
            loop.Http2.Remind(this);
        }

        var writes = 0;
        for (; writes < WritesMax && !_link!.HasUnsent; writes++)
        {
            var output = session.TakeOutput();
            if (output.IsEmpty) break;
            _link.Send(output);
        }

        // A socket that can be written to brings this channel back at once.
        _link!.Watch(wantsToWrite: _link.HasUnsent || writes == WritesMax || _hasMoreToRead);
        while (_queue.Count > 0 && (session.IsRetired || Load > LoadMax)) group.Place(Dequeue());
    }

    private void OpenStreams(Http2Session session)
    {
        // To wait for the others of its turn is no latency of a request.
        var now = 0L;
        foreach (var request in _queue)
        {
            if (!request.IsBatched) continue;
            request.IsBatched = false;
            request.CountFrom(now == 0 ? now = loop.Now : now);
        }

        while (_queue.Count > 0 && session is { CanOpen: true, IsPinging: false } && !_link!.HasUnsent)
        {
            var stream = Dequeue().Stream;
            stream.WrittenBefore = _link.Written;
            session.Open(stream);
            // The acknowledgement of the ping comes after the GOAWAY, if the server sends one now.
            if (IsShared && session.Opened == group.RequestsMax) session.Ping();
            else if (session.Opened - 1 == group.RequestsMax) group.RequestsMax = null;
        }
    }

    private void FallBack()
    {
        var link = _link!;
        (_link, IsClosed, link.Offer) = (null, true, HttpOffer.Http1);
        group.FallBack();
        Dequeue().FallBack(link);
        PassOn();
    }

    // The connection counts once, for the first of those who waited for it.
    private void NoteLink()
    {
        foreach (var request in _queue)
            request.NoteLink(_link!.Times, isOwn: request.Queued == _queue.First);
    }

    private void Defer()
    {
        if (_isDeferred) return;
        _isDeferred = true;
        loop.Http2.Defer(this);
    }

    private void PassOn()
    {
        foreach (var request in TakeQueue()) group.Place(request);
    }

    private Http2Connection Dequeue()
    {
        var request = _queue.First!.Value;
        _queue.RemoveFirst();
        return request;
    }

    // A copy, because those who are told can open this channel again.
    private Http2Connection[] TakeQueue()
    {
        Http2Connection[] requests = [.. _queue];
        _queue.Clear();
        return requests;
    }

    private void Close(Http2Session session)
    {
        session.Leave();
        if (!_link!.HasUnsent) _link.Send(session.TakeOutput());
        Shut();
    }

    private void Shut()
    {
        (IsClosed, _session) = (true, null);
        _link?.Close();
    }
}
