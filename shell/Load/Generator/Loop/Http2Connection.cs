using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Http2;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Sends one user's requests to a server as streams, over the channels of its group.</summary>
/// <remarks>Each request is told exactly once. It is written a second time only if the server has not taken
/// it.</remarks>
internal sealed class Http2Connection : LoadConnection
{
    private readonly LoadLoop _loop;
    private readonly Http2Group _group;
    private long _from;

    // Takes all requests once the server has chosen HTTP/1.1.
    private SocketConnection? _fallback;

    public Http2Connection(LoadLoop loop, Http2Group group, UserAgent agent)
        : base(group.Origin, agent)
    {
        (_loop, _group) = (loop, group);
        Stream = new Http2Stream(agent.Timing, OnEnded);
        Queued = new LinkedListNode<Http2Connection>(this);
    }

    public Http2Stream Stream { get; }

    /// <summary>Its place among the requests that a channel has not written yet.</summary>
    public LinkedListNode<Http2Connection> Queued { get; }

    /// <summary>Has the request under way.</summary>
    public Http2Channel? Channel { get; set; }

    /// <summary>Whether its request only waits for the others of this turn of the loop.</summary>
    public bool IsBatched { get; set; }

    public override bool IsOpen => _fallback?.IsOpen ?? _group.IsOpen;

    public override bool IsFree => base.IsFree && _fallback?.IsFree != false;

    protected override long FairDeadline => Timing.From + Stream.Request.TimeoutNanoseconds;

    private RequestTiming Timing => Agent.Timing;

    public override void Send(OutgoingRequest request, long now)
    {
        Invariant.Holds(Channel is null);
        if (_group.IsHttp1)
        {
            Fallback(null).Send(request, now);
            return;
        }

        Deadline = now + request.TimeoutNanoseconds;
        _loop.Await(this, request.TimeoutNanoseconds);
        Stream.Timing = Timing;
        Stream.Begin(request);
        CountFrom(now);
        _group.Place(this, isNew: true);
    }

    /// <summary>Says from when the latency counts.</summary>
    public void CountFrom(long from) => Timing.Begin(_from = from);

    /// <summary>Its request has waited for a link, which came so far.</summary>
    /// <param name="isOwn">False if the connection counts for another request.</param>
    public void NoteLink(LinkTimes times, bool isOwn) => Timing.Linked(times, isOwn);

    /// <summary>Hands a request that is not written yet to HTTP/1.1.</summary>
    /// <param name="link">An open one to use; null makes one.</param>
    public void FallBack(Link? link)
    {
        var fallback = Fallback(link);
        Channel = null;
        if (link is null) Timing.Moved();
        fallback.TakeOver(Stream.Request, _from, Deadline - Stream.Request.TimeoutNanoseconds);
        // Deadlines are kept in order, so it takes this one's place.
        if (fallback.Waiting.List is { } list)
        {
            list.Remove(fallback.Waiting);
            list.AddBefore(Waiting, fallback.Waiting);
        }

        Deadlines.Remove(Waiting);
    }

    public override void TimeOut(long now)
    {
        var isWanted = Stream.Status != 0 && Stream.Request.Capture?.Stream?.TryEndAtDeadline() == true;
        Channel!.Cancel(this, suspectSince: isWanted ? null : _from);
        if (isWanted)
        {
            OnEnded(now);
            return;
        }

        Timing.Failed(now);
        End();
        Agent.OnTimedOut(Math.Max(now - Timing.From, Stream.Request.TimeoutNanoseconds), now);
    }

    public override void Stop()
    {
        Channel!.Cancel(this, suspectSince: null);
        End();
        Agent.OnStopped(wasSent: Stream.Id != 0);
    }

    public void Fail(string error, long now)
    {
        Timing.Failed(now);
        End();
        Agent.OnFailed(error, now);
    }

    /// <summary>A limit of this machine kept the request from being sent.</summary>
    public void Refuse(string limit)
    {
        Channel = null;
        Deadlines.Remove(Waiting);
        Agent.OnRefused(limit);
    }

    public override void Dispose()
    {
        _fallback?.Dispose();
        _group.Leave();
    }

    private SocketConnection Fallback(Link? link)
    {
        _fallback ??= link is null
            ? new SocketConnection(_loop, Origin, _group.Addresses, Agent)
            : new SocketConnection(_loop, Origin, link, Agent);
        _fallback.Agent = Agent;
        return _fallback;
    }

    private void OnEnded(long now)
    {
        if (Stream.IsToResend)
        {
            Timing.Resent();
            Stream.Begin(Stream.Request);
            _group.Place(this);
            return;
        }

        if (Stream.Error is { } error)
        {
            Fail(error, now);
            return;
        }

        now = Math.Max(now, Timing.From);
        Timing.Received(now);
        Timing.Answered(Stream.Status);
        End();
        Agent.OnResponse(Stream.Status, Stream.BodyBytes, now - Timing.From, now);
    }

    private void End()
    {
        Channel = null;
        Deadlines.Remove(Waiting);
        Timing.Got(Stream.Status, Stream.BodyBytes);
        Timing.IsStream = true;
        Agent.RecordTiming();
    }
}
