using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.World;

/// <summary>Finds the earliest instant at which each request can have begun.</summary>
/// <remarks>Most begin in the turn that sends them or opens their connection. The others have waited where
/// the network cannot see them, so they began after the last moment at which nothing kept a request waiting.
/// </remarks>
internal static class RequestStarts
{
    // The turns of other loops can lie between a reason and what follows from it.
    private static readonly Duration Gap = Duration.FromMilliseconds(5);

    public static void Find(WireLog wire, IReadOnlyList<GeneratorLife> lives)
    {
        foreach (var requests in wire.Requests.GroupBy(request => request.Connection.Generator))
        {
            var waits = Joined(WaitsOf(wire, requests.Key));
            var givenUp = requests.Where(IsGivenUpBeforeSettings).ToList();
            var full = wire.Connections.Where(one => one.Generator == requests.Key && one.WasFull).ToList();
            foreach (var request in requests)
            {
                var turn = request.IsFirst ? request.Connection.Began.Turn : request.Sent.Turn;
                var earliest = turn.Began;
                if ((turn.ResumesRequests || MayHaveMovedOn(request, turn, givenUp)
                        || MayHaveLeftFullSocket(request, turn, full))
                    && (request.IsFirst || request.Stream != 0)
                    && waits.FindLastIndex(wait => wait.From <= turn.Began) is >= 0 and var last
                    && turn.Began <= waits[last].To + Gap)
                    earliest = waits[last].From;
                request.Earliest = Instant.Later(earliest, lives[requests.Key].Began);
            }
        }
    }

    private static bool IsGivenUpBeforeSettings(WireRequest request) =>
        request.Stream == 1 && !(request.Connection.Greeting?.Read?.At < request.Done.At);

    // When the first request of a connection times out before the server's settings, the others move on.
    private static bool MayHaveMovedOn(WireRequest request, Turn turn, List<WireRequest> givenUp) =>
        request.Stream != 0 && givenUp.Exists(other => other.Sent.At < turn.Began
            && other.Connection.Host == request.Connection.Host && other.Connection.Closed!.At >= turn.Began
            && other.Connection != request.Connection && !(other.Connection.Greeting?.Read?.At < turn.Began));

    // Requests that queue behind a shared socket move on when its connection is given up.
    private static bool MayHaveLeftFullSocket(WireRequest request, Turn turn, List<WireConnection> full) =>
        request is { IsFirst: true, Stream: > 0 } && full.Exists(other =>
            other.Host == request.Connection.Host && other.Began.At < turn.Began
            && other.Closed!.At >= turn.Began);

    private static IEnumerable<(Instant From, Instant To)> WaitsOf(WireLog wire, int generator)
    {
        foreach (var stall in wire.Stalls) yield return (stall.From - Gap, stall.To);
        foreach (var name in wire.LookUps.Where(one => one.Generator == generator).GroupBy(one => one.Name))
        {
            yield return (name.First().Asked - Gap, name.First().Answered);
            foreach (var (failed, next) in name.Zip(name.Skip(1)))
                if (failed.Addresses.Count == 0) yield return (failed.Answered - Gap, next.Answered);
        }

        foreach (var connection in wire.Connections.Where(one => one.Generator == generator))
        {
            var ready = connection.Requests is not [var first, ..] ? null
                : first.Stream == 0 ? first.Sent
                : connection.WasFull || connection.HasPing ? null
                : connection.Greeting?.Read;
            yield return (connection.Began.Turn.Began, (ready ?? connection.Closed)!.At);
            foreach (var request in connection.Requests)
            {
                if (request.Fate == Fate.Untaken)
                    yield return (request.Sent.Turn.Began, request.Done.At);
            }
        }
    }

    private static List<(Instant From, Instant To)> Joined(IEnumerable<(Instant From, Instant To)> waits)
    {
        var joined = new List<(Instant From, Instant To)>();
        foreach (var wait in waits.OrderBy(one => one.From))
        {
            if (joined.Count > 0 && wait.From <= joined[^1].To + Gap)
                joined[^1] = (joined[^1].From, Instant.Later(joined[^1].To, wait.To));
            else joined.Add(wait);
        }

        return joined;
    }
}
