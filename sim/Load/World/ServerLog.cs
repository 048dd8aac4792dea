using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.World;

/// <summary>Completes the servers' log with what only the network knows.</summary>
internal static class ServerLog
{
    // A longer stall can use up the timeout of a request that has not left yet.
    private static readonly Duration HarmlessStallMax = Duration.FromMilliseconds(40);

    public static List<LoggedRequest> Of(WireLog wire)
    {
        var log = new List<LoggedRequest>();
        foreach (var request in wire.Requests)
        {
            if (request.Logged is not { } logged) continue;
            logged.Began = request.Earliest;
            logged.Answered = ArrivalOf(request.End);
            logged.Arrivals.AddRange(
                request.Pieces.Prepend(request.Head).Select(ArrivalOf).OfType<Instant>());
            foreach (var (message, delivery) in request.Replies) message.AtGenerator = delivery.Arrived;
            log.Add(logged);

            // What comes for a stream after its reset reaches nobody.
            Instant? ArrivalOf(Delivery? delivery) =>
                delivery?.Arrived > request.Reset?.At ? null : delivery?.Arrived;
        }

        return log;
    }

    /// <summary>Whether every request that a generator began had to reach a server.</summary>
    public static bool HasAll(WireLog wire) =>
        wire.Kernels.TrueForAll(kernel => kernel.Shortages == 0)
        && wire.LookUps.TrueForAll(lookUp => lookUp.Addresses.Count > 0)
        && wire.Stalls.TrueForAll(stall => stall.To - stall.From <= HarmlessStallMax)
        && wire.Connections.TrueForAll(one => one is { Requests.Count: > 0, IsBroken: false, IsReset: false }
            && (one.Greeting is null || one is { HasLoss: false, WasFull: false, Greeting.Read: not null }))
        && wire.Requests.TrueForAll(
            one => one.Fate == Fate.Taken || one is { IsTurnedAway: true, Stream: 0 });
}
