using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Sim.Load.Checkers.Traffic;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>Each latency and phase is what the network and the server took. The time that a response or a new
/// connection waits for the loop is in none, and the wait for a lost packet is.</summary>
/// <remarks>A stall of the generator may count only in these places: between reading the clock and sending,
/// in an upload that filled its socket, in a wait for a name or a shared connection, after a lost SYN, in a
/// request that fails, in a response that ends with the close, and after a read on a connection that has lost
/// a segment.</remarks>
internal sealed class Times : ILoadChecker
{
    private static readonly Duration Forever = Duration.FromSeconds(1_000_000);

    public string Name => "times";

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome) => GeneratorTraffic.Of(outcome)
        .SelectMany(generator => generator.Steps.SelectMany(step => Of(generator, step)))
        .FirstOrDefault(fault => fault is not null);

    private static string? Compare(
        StepTraffic step, string what, LatencyHistogram times, IEnumerable<TimeWindow> windows) =>
        TimeMatching.Mismatch(times, [.. windows]) is { } mismatch ? $"{what} of {step}: {mismatch}" : null;

    // From the sending of texts to each message that was read before further texts were sent.
    private static IEnumerable<TimeWindow> RepliesOf(WireRequest handshake)
    {
        List<IGrouping<Turn, Moment>> batches =
            [.. handshake.Texts.Select(text => text.Sent).GroupBy(sent => sent.Turn)];
        foreach (var (index, batch) in batches.Index())
        {
            var (first, last) = (batch.First().At, batch.Last().At);
            var next = batches.ElementAtOrDefault(index + 1)?.Last().At ?? Instant.Never;
            foreach (var (_, reply) in handshake.Replies)
            {
                if (reply.Read is not { } read || read.Turn.Ended < first || read.At > next) continue;
                var isStamped = reply.Arrived > last && !handshake.Connection.HasLoss;
                yield return new TimeWindow(
                    reply.Arrived!.Value - last - (isStamped ? Duration.Zero : Duration.FromMilliseconds(1)),
                    (isStamped ? reply.Newest : read.Turn.Ended) - batch.Key.Began, IsSure: false, handshake);
            }
        }
    }

    private IEnumerable<string?> Of(GeneratorTraffic generator, StepTraffic step)
    {
        if (step.Spec?.WebSocket is { Sends.Count: > 0, Awaits: not null }
            && !generator.Connections.Exists(connection => connection.WasFull))
        {
            Judged += step.Stats.Succeeded.Count;
            yield return Compare(
                step, "the latency", step.Stats.Succeeded, generator.Requests.SelectMany(RepliesOf));
        }

        if (!step.IsOnWire) yield break;
        Judged += step.Counted.Count;
        var times = step.Counted.ConvertAll(request => new RequestTimes(generator, step, request));
        // Those that never left have no latency unless they timed out, or had a shared connection.
        var unsent =
            (int)Math.Min(generator.UnsentMax, step.Stats.Errors + (generator.Life.IsStopped ? 1000 : 0));
        var any = new TimeWindow(Duration.Zero, Forever, IsSure: false, "a request that never left");
        if (step.Spec?.WebSocket is null)
        {
            var waited =
                Enumerable.Repeat(generator.IsHttp2 ? any : any with { Least = step.Timeout }, unsent);
            yield return Compare(
                step, "the latency", step.Stats.Latency, times.Select(one => one.Latency).Concat(waited));
        }

        // A stop can also cut off a request that waits for its connection.
        var others = Enumerable.Repeat(any, unsent).ToList();
        yield return InPhase(Phase.Lookup, one => one.Lookup);
        yield return InPhase(Phase.Connecting, one => one.Connecting);
        yield return InPhase(Phase.Waiting, one => one.Waiting);
        yield return InPhase(Phase.Receiving, one => one.Receiving);
        if (step.IsStream) yield return InPhase(Phase.FirstEvent, one => one.FirstEvent);

        string? InPhase(Phase phase, Func<RequestTimes, TimeWindow?> windowOf) => Compare(
            step, $"the phase {phase}", step.Traffic.Of(phase),
            times.Select(windowOf).OfType<TimeWindow>().Concat(others));
    }
}
