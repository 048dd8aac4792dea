using System.Net;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Checkers.Traffic;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>Each error of a connection has a cause in the network's log. So a server that keeps the protocol
/// and answers all that it reads causes none, although it closes idle connections or reloads.</summary>
/// <remarks>The generator keeps the protocol too, and heeds what servers announce.</remarks>
internal sealed class NoSpuriousErrors : ILoadChecker
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    public string Name => "innocence";

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome)
    {
        Judged += outcome.Wire.Requests.Count;
        return outcome.Wire.Violations.Concat(GeneratorTraffic.Of(outcome).SelectMany(generator =>
                OfErrors(generator).Concat(OfManners(generator))))
            .FirstOrDefault(fault => fault is not null);
    }

    private static IEnumerable<string?> OfErrors(GeneratorTraffic generator)
    {
        var broken = generator.Connections.FindAll(
            one => one.IsBroken || (one.IsReset && one.Established is not null));
        // Requests can also wait in the generator for a shared connection, or for its tunnel.
        var cutOff = generator.Requests.Count(
            request => request.Fate == Fate.Broken && !broken.Contains(request.Connection))
            + broken.Sum(
                one => Math.Max(generator.Streams, one.Requests.Count(request => !request.IsComplete)));
        // A request is sent again only once.
        var twice = Math.Min(
            generator.Steps.Sum(step => step.Traffic.Resent),
            generator.Requests.Count(request => request is { IsTurnedAway: true, Stream: > 0 }) / 2);
        yield return AtMost(
            0, "invalid ", "no HTTP/2", "response too large", "message too long", "WebSocket closed",
            "proxy: invalid");
        yield return AtMost(
            cutOff + twice, "no answer", "connection closed", "connection reset", "stream re", "status 408",
            "proxy: no answer", "proxy: connection reset", "proxy: tunnel", "proxy: login");
        yield return AtMost(
            UnreachedMax(generator), "connection refused", "connection timed out", "connection failed",
            "host unreachable", "proxy: connection refused", "proxy: host");
        if (generator.LookUps.TrueForAll(lookUp => lookUp.Addresses.Count > 0))
            yield return AtMost(0, "name not resolved", "proxy: name");
        if (generator.Kernel.Shortages == 0)
            yield return AtMost(0, "not sent: too many open", "not sent: no local port");
        // A step also waits until a full socket has taken the texts of its WebSocket.
        if (generator.Workflow.UsesWebSockets && generator.Connections.Exists(one => one.WasFull))
            yield break;
        var slow =
            generator.Steps.Sum(step => step.Requests.Count(request => WasSlow(generator, step, request)));
        yield return AtMost(slow + generator.UnsentMax, "timeout");

        string? AtMost(long most, params string[] kinds)
        {
            var errors = generator.ErrorsOf(kinds);
            var told = string.Join(", ", errors.Select(error => $"{error.Count} '{error.Kind}'"));
            return errors.Sum(error => error.Count) <= most
                ? null
                : $"{generator} blames the target for {told}; the log explains {most}";
        }
    }

    // One dead address does not stop the load.
    private static long UnreachedMax(GeneratorTraffic generator) => generator.Connections
        .Where(one => one is { Established: null } or { Requests: [], EndedByServer: not null })
        .GroupBy(one => one.Host)
        .Where(failed => generator.Kernel.Shortages > 0 || generator.AddressesOf(failed.Key)
            .Exists(found => !found.Addresses.Except(failed.Select(one => one.Address))
                .Any(address => HasSourceFor(generator, address))))
        .Sum(failed => failed.Count() * generator.Streams);

    private static bool HasSourceFor(GeneratorTraffic generator, string address) =>
        generator.Workflow.Scenario?.SourceAddresses is not [_, ..] sources
        || sources.Any(one => IPAddress.Parse(one).AddressFamily == IPAddress.Parse(address).AddressFamily);

    private static bool WasSlow(GeneratorTraffic generator, StepTraffic step, WireRequest request)
    {
        var (deadline, connection) = (request.Earliest + step.Timeout, request.Connection);
        if (request.Done.Turn.Ended < deadline || request.End?.Arrived <= deadline) return false;
        // An upload goes on whenever its socket and its window have room.
        var quietMax = (connection.RoundTrip * 2 * generator.Streams) + Duration.FromMilliseconds(50);
        return request.IsWhole || connection.HasLoss || (request.Fate == Fate.Untaken && connection.IsRetired)
            || generator.Since(request.Done.At) <= generator.Resumed(request.LastSent + quietMax);
    }

    private static IEnumerable<string?> OfManners(GeneratorTraffic generator)
    {
        foreach (var connection in generator.Connections.Where(one => one.Requests is [{ Stream: 0 }, _, ..]))
        {
            var (before, last) = (connection.Requests[^2], connection.Requests[^1]);
            if (connection.IsRetired && last.Fate == Fate.Untaken)
                yield return $"{last} was sent although the server had said that it would close";
            if (before.IsComplete && !connection.HasLoss && connection.KeepAlive is { } timeout
                && before.Logged!.Request.Header("Connection") is not null
                && last.Sent.Turn.Began - before.End!.Newest > IdleMax(timeout))
                yield return $"{last} was sent after too long a pause for Keep-Alive: timeout={timeout}";
        }

        var pauses = generator.Steps.Exists(step => step.IsSetup || step.Spec?.Think is not null);
        foreach (var step in generator.Steps)
        {
            foreach (var request in step.Requests)
            {
                if (pauses && request is { Stream: 0, Logged.Request: { } read }
                    && read.Header("Connection") is null)
                    yield return $"{request} does not ask to keep its connection";
                if (IsResetTooSoon(generator, step, request))
                    yield return $"{request} was reset before the server could end its stream";
            }
        }
    }

    // As the manual has it.
    private static Duration IdleMax(Duration timeout) =>
        timeout > Second ? timeout - Second : timeout == Second ? Second / 2 : Second / 10;

    // A step that leaves its stream must give the server time, unless a further frame comes.
    private static bool IsResetTooSoon(GeneratorTraffic generator, StepTraffic step, WireRequest request) =>
        step.IsStream && request is { Reset: { } reset, IsWhole: true } && !generator.Life.IsStopped
        && reset.At - request.Earliest < step.Timeout && request.Connection.StreamsMax > generator.Streams * 4
        && request.Body.FindAll(request.WasRead) is [.., var last] read && last.Read!.Turn == reset.Turn
        && read.Count <= FramesNeeded(step.Spec!.Stream!)
        && generator.ErrorsOf("the answer's Content-Type", "the stream is compressed") is [];

    // The site begins its server-sent events with a comment, and gives each event a frame.
    private static int FramesNeeded(StreamSpec stream) =>
        (stream.Format == StreamFormat.Events ? 1 : 0) + (stream.Until is null ? stream.Events ?? 1 : 1);
}
