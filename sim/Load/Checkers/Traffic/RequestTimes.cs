using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers.Traffic;

/// <summary>What the latency and the phases of one request can be, by the network's facts and by what the
/// manual allows.</summary>
internal sealed class RequestTimes(GeneratorTraffic generator, StepTraffic step, WireRequest request)
{
    private static readonly Duration Unnoticed = WireConnection.Unnoticed;

    // After a lost packet, a time is as exact as two ticks of the kernel.
    private static readonly Duration Coarse = Duration.FromMilliseconds(8);

    private readonly WireConnection _connection = request.Connection;

    public TimeWindow Latency => Window(
        Setup + FirstTry + (End.Least - request.Sent.At),
        End.Most - request.Earliest - LoopDelay);

    /// <summary>Null if it cannot have waited for a connection.</summary>
    public TimeWindow? Connecting =>
        request.IsFirst ? Window(Setup, request.Sent.At - request.Earliest - LoopDelay)
        : MayHaveJoined ? Window(Duration.Zero, request.Sent.At - request.Earliest) with { IsSure = false }
        : null;

    // A request that joins a shared connection keeps the loop's delay, and has it in this phase.
    public TimeWindow? Lookup => request.IsFirst && Connecting is { } connecting
        ? connecting with
        {
            Least = Duration.Zero,
            Most = Duration.Longer(Duration.Zero, _connection.Began.At - request.Earliest),
        }
        : Connecting;

    // A request that never gets a byte waits until it fails.
    public TimeWindow Waiting => Window(
        HasFirst ? First.Least - request.Sent.At : Duration.Zero,
        (HasFirst ? First : End).Most - (request.IsFirst ? request.Sent.Turn.Began : request.Earliest));

    /// <summary>Null if no byte came.</summary>
    public TimeWindow? Receiving => HasFirst
        ? Window(HasFailed ? Duration.Zero : End.Least - First.Most, End.Most - First.Least)
        : request.Fate == Fate.Untaken && _connection.Says408
            ? Window(Duration.Zero, End.Most - request.Sent.At)
        : null;

    /// <summary>A stream without an event counts with its latency. A redirect that is followed is no stream.
    /// </summary>
    public TimeWindow FirstEvent => Latency with
    {
        IsSure = Latency.IsSure && request.Status / 100 != 3,
    };

    private bool HasFirst => request.WasRead(request.First);

    private bool HasFailed => !request.IsComplete || step.MayHaveTimedOut(request);

    private bool MayHaveJoined => request.Stream > 0 && request.Earliest < request.Sent.Turn.Began;

    /// <summary>What the network and the proxy took to make its connection.</summary>
    private Duration Setup => !request.IsFirst ? Duration.Zero
        : _connection.Established!.Value - _connection.Began.At + (_connection.Tunnel is { } tunnel
            ? Readable(tunnel.Response!).Least - tunnel.Asked.At
            : Duration.Zero);

    /// <summary>Until the server turned it away, if this is its second try.</summary>
    private Duration FirstTry =>
        request.IsFirst
            && _connection.Follows is { Requests: [.., { IsTurnedAway: true, Stream: 0 } first] } old
        && first.Step == request.Step && old.EndedByServer is { } ended && !old.Says408
        && old.Closed!.At - first.Earliest < step.Timeout && generator.UnsentMax == 0
            ? Duration.Longer(Duration.Zero, ended - first.Sent.At)
            : Duration.Zero;

    /// <summary>How long its new connection has certainly waited for the loop. After a lost SYN the kernel
    /// cannot tell.</summary>
    private Duration LoopDelay
    {
        get
        {
            if (!request.IsFirst || _connection.HasLostSyn) return Duration.Zero;
            var noticed = (_connection.Tunnel?.Asked ?? request.Sent).Turn.Began;
            var unseen = _connection.Began.Turn.Ended - _connection.Began.At;
            return Duration.Longer(Duration.Zero, noticed - _connection.Established!.Value - unseen);
        }
    }

    private (Instant Least, Instant Most) First => Readable(request.First!);

    private (Instant Least, Instant Most) End
    {
        get
        {
            var noticed = request.Done.Turn.Ended;
            var (least, most) = HasFailed ? (Failure, noticed) : Readable(request.End!);
            // One that may have timed out may also have got its response before that.
            if (request.IsComplete) least = Instant.Sooner(least, Readable(request.End!).Least);
            // The kernel gives a close no time stamp.
            if (request.IsUntilClose) most = noticed;
            if (step.IsStream && request.WasRead(request.Head))
                least = Instant.Sooner(least, Readable(request.Head!).Least);
            return (least, most);
        }
    }

    // The end of its connection or stream, or that of its timeout.
    private Instant Failure => Instant.Sooner(
        request.Refusal?.Arrived ?? _connection.EndedByServer ?? Instant.Never,
        request.Earliest + step.Timeout - Setup - FirstTry) - Unnoticed;

    // The kernel keeps one time for all bytes that one read takes.
    private (Instant Least, Instant Most) Readable(Delivery delivery)
    {
        if (!_connection.HasLoss) return (delivery.Arrived!.Value, delivery.Newest);
        // A loop that stalls before it asks for the age of its data gets that of later bytes.
        var (ended, rest) = (delivery.Read!.Turn.Ended, delivery.Read.Turn.Ended - delivery.Read.At);
        return (delivery.Arrived!.Value - Unnoticed, rest > Coarse ? ended : delivery.Newest + Coarse + rest);
    }

    // A request that is cut off has no latency, and one that is turned away has that of its second try.
    private TimeWindow Window(Duration least, Duration most)
    {
        var isSure = step.SurelyCounts(request) && request.Fate is Fate.Taken or Fate.Broken
            && !(generator.Life.IsStopped && HasFailed) && !step.MayHaveTimedOut(request);
        return new TimeWindow(request.Fate == Fate.Untaken ? Duration.Zero : least, most, isSure, request);
    }
}
