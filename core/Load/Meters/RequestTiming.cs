using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load.Meters;

/// <summary>When a new connection passed each stage, by the monotonic clock; 0 for a stage that it
/// has not passed.</summary>
/// <param name="Delay">How long it has waited for the loop. The stages before a wait are moved by it.</param>
public readonly record struct LinkTimes(
    bool IsTls, long Resolved = 0, long Connected = 0, long Ready = 0, long Delay = 0)
{
    /// <summary>As if it had begun so much later.</summary>
    public LinkTimes Without(long delay) => this with
    {
        Resolved = Resolved + delay,
        Connected = Connected == 0 ? 0 : Connected + delay,
        Delay = Delay + delay,
    };
}

/// <summary>Where the time of one request went. A user has one, which its connection fills for each
/// request.</summary>
/// <remarks>Each phase begins where the one before ends, so they add up to the latency.</remarks>
public sealed class RequestTiming
{
    /// <summary>The length of a phase that the request did not have.</summary>
    public const long None = -1;

    private long _from;
    private bool _isLinked;
    private bool _hasMoved;
    private LinkTimes _link;
    private long _firstByte;
    private long _lastEvent;

    // When it was answered or failed; else 0.
    private long _end;

    /// <summary>The instant that its latency counts from.</summary>
    public long From => _from;

    /// <summary>When the newest bytes of the response came.</summary>
    public long LastByte { get; private set; }

    public long BytesSent { get; private set; }

    /// <summary>0 unless the head of a response has come. Its body may be missing.</summary>
    public int Status { get; private set; }

    /// <summary>Of the response's body, also if that is not whole.</summary>
    public long BodyBytes { get; private set; }

    /// <summary>Nanoseconds from <see cref="From"/> until it was answered or failed; 0 if it was cut off.
    /// </summary>
    public long Elapsed => Math.Max(0, _end - _from);

    /// <summary>Whether it was sent a second time, because the server had not taken it.</summary>
    public bool IsResent { get; private set; }

    /// <summary>Whether it went over HTTP/2.</summary>
    public bool IsStream { get; set; }

    /// <summary>How many connections were made for it; two only if it was sent again.</summary>
    public int NewConnections { get; private set; }

    // The time at other connections was no look-up.
    private long Resolved => _hasMoved && _link.Resolved != 0 ? _from : _link.Resolved;

    /// <summary>Whether it got as far as a connection to the target.</summary>
    public bool HadConnection => _end != 0 && (!_isLinked || _link.Connected != 0);

    /// <summary>When it was answered or failed.</summary>
    public long End => _end;

    /// <summary>Whether an event of a streamed response has come.</summary>
    public bool HasEvents => _lastEvent != 0;

    public Instant LastEvent => new(_lastEvent);

    /// <param name="from">The instant that its latency counts from.</param>
    public void Begin(long from)
    {
        (_from, _isLinked, _firstByte, _lastEvent, _end) = (from, false, 0, 0, 0);
        IsStream = false;
        (BytesSent, Status, BodyBytes, NewConnections, IsResent, _hasMoved) = (0, 0, 0, 0, false, false);
    }

    /// <summary>It waited for a connection, which came so far.</summary>
    /// <param name="isOwn">False if the connection counts for another request.</param>
    public void Linked(LinkTimes times, bool isOwn = true)
    {
        (_isLinked, _link) = (true, times);
        if (isOwn && times.Connected != 0) NewConnections++;
        // Only those who waited from the connection's beginning have had all its delay.
        if (_from <= times.Resolved - times.Delay) _from += times.Delay;
    }

    public void Sent(long bytes) => BytesSent += bytes;

    /// <summary>It goes to another connection. The time so far counts as connecting, if that one is new.
    /// </summary>
    public void Moved() => _hasMoved = true;

    /// <summary>It is sent a second time, and its latency goes on.</summary>
    public void Resent() => (IsResent, _hasMoved, _firstByte, BytesSent) = (true, true, 0, 0);

    /// <summary>So much of a response has come, however the request ends.</summary>
    /// <param name="status">0 without a whole head.</param>
    public void Got(int status, long bodyBytes) => (Status, BodyBytes) = (status, bodyBytes);

    /// <summary>Bytes of the response came.</summary>
    public void Received(long now)
    {
        if (_firstByte == 0) _firstByte = now;
        LastByte = now;
    }

    /// <summary>The response ended with the bytes that came last.</summary>
    public void Answered(int status) => (Status, _end) = (status, LastByte);

    /// <summary>It has failed or timed out. The phase under way counts with the time that it has taken.
    /// </summary>
    public void Failed(long now) => _end = now;

    /// <summary>A step has waited in vain for its WebSocket. That is no request, so it has no response.
    /// </summary>
    public void FailedToWait(long from, long now)
    {
        (_from, _end) = (from, now);
        Got(0, 0);
    }

    /// <summary>An event of a streamed response came; returns how long it took.</summary>
    public (Phase Phase, long Nanoseconds) Event(long now)
    {
        var taken = _lastEvent == 0
            ? (Phase.FirstEvent, now - _from)
            : (Phase.BetweenEvents, now - _lastEvent);
        _lastEvent = now;
        return taken;
    }

    /// <summary>In nanoseconds, or <see cref="None"/>.</summary>
    public long LengthOf(Phase phase) => phase switch
    {
        Phase.Lookup when _isLinked => Between(_from, Resolved),
        Phase.Connecting when _isLinked => Between(Resolved, _link.Connected),
        Phase.Tls when _isLinked && _link.IsTls => Between(_link.Connected, _link.Ready),
        Phase.Waiting => Between(_isLinked ? _link.Ready : _from, _firstByte),
        Phase.Receiving => Between(_firstByte, _end),
        _ => None,
    };

    /// <summary>The phases that it had, in their order.</summary>
    public IReadOnlyList<(Phase Phase, Duration Length)> Phases() =>
    [
        .. PhaseNames.All.Where(phase => LengthOf(phase) != None)
            .Select(phase => (phase, new Duration(LengthOf(phase)))),
    ];

    // A shared connection can have passed a stage before the request began.
    private long Between(long start, long end)
    {
        if (end == 0) end = _end;
        return start == 0 || end == 0 ? None : Math.Max(0, end - Math.Max(start, _from));
    }
}
