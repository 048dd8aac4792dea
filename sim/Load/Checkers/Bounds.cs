using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Checkers.Traffic;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>Sockets and memory follow the users, and system calls follow the traffic. A file is sent from the
/// memory that it was read into, so memory does not grow with users times its size.</summary>
internal sealed class Bounds : ILoadChecker
{
    // The generator may copy a shorter body, as that is cheaper than a further call.
    private const int SharedBytesMin = 16 * 1024;

    // For a segment that comes, a request or a text that leaves, or a connection: at most so many calls.
    private const int CallsPerEventMax = 8;

    // A loop wakes every 10 ms to measure its lag, and every 5 ms while its users change.
    private const int CallsPerSecondMax = 500;

    // Before HTTP/2, the proxy's response is read byte by byte.
    private const int TunnelResponseBytes = 40;

    // Objects of one type for each user, open socket, and step on a loop.
    private const int KeptItemsMax = 10;

    public string Name => "bounds";

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome) => GeneratorTraffic.Of(outcome)
        .SelectMany(generator => OfSockets(generator).Concat(OfWork(generator, outcome.Job)))
        .FirstOrDefault();

    private static IEnumerable<string> OfWork(GeneratorTraffic generator, LoadJob job)
    {
        var (kernel, life) = (generator.Kernel, generator.Life);
        var tunnels = generator.IsHttp2 ? generator.Connections.Count(one => one.Tunnel is not null) : 0;
        var events = kernel.Segments + kernel.Shortages + generator.Connections.Count
            + generator.LookUps.Count + (TunnelResponseBytes * tunnels)
            + generator.Requests.Sum(request => 1 + request.Texts.Count)
            + Math.Min(generator.UnsentMax, generator.Stats.Errors)
            + generator.Stats.Dropped + (generator.Opener is null ? generator.Stats.Runs ?? 0 : 0);
        var most = (CallsPerEventMax * events)
            + (life.Loops * (20 + (CallsPerSecondMax * (life.Ended - life.Began).Milliseconds / 1000)));
        if (kernel.Calls > most)
            yield return $"{generator} made {kernel.Calls} system calls; {most} are enough";
        var uploaded = generator.Steps.Sum(step => Uploaded(step, job));
        if (kernel.BytesFromFiles < uploaded)
            yield return $"{generator} has copied {uploaded - kernel.BytesFromFiles} bytes of its files";
    }

    // A request that names no user is the same for all. It is put together once, with a copy of its file.
    private static long Uploaded(StepTraffic step, LoadJob job)
    {
        IEnumerable<string?> files = step.Spec?.Request.Body switch
        {
            RequestBody.File file => [file.Name],
            RequestBody.Multipart form => form.Parts.Select(part => part.File),
            _ => [],
        };
        long bytes = files.OfType<string>().Select(name => job.Files[name].Length)
            .Where(length => length >= SharedBytesMin).Sum();
        return bytes
            * step.Requests.Count(request => request is { Stream: 0, IsWhole: true, Logged: { } logged }
            && logged.Request.Body.Length >= bytes && logged.Request.Header(JobHeaders.User) is not null);
    }

    // Null if the network cannot tell. With a rate, a user that thinks or has a session is not seen.
    private static long? UsersOf(GeneratorTraffic generator)
    {
        if (generator.Workflow.Vus is { } users) return new PlannedLoad(generator.Workflow).ShareOf(users);
        if (generator.Steps is not [{ Spec: null or { Think: null, WebSocket: null } }]
            || generator.UnsentMax > 0
            || generator.Stats.Dropped > 0)
            return null;
        var changes = generator.Requests.SelectMany(request => new[]
        {
            (At: generator.Since(request.Earliest), Change: 1),
            (At: generator.Resumed(request.Done.Turn.Ended), Change: -1),
        });
        var (busy, most) = (0, 0);
        foreach (var (_, change) in changes.OrderBy(one => one.At)) most = Math.Max(most, busy += change);
        return most * generator.Life.Loops;
    }

    private static bool HasReasonToClose(GeneratorTraffic generator, WireConnection connection) =>
        connection.Requests is not
            [.., { Stream: 0, IsComplete: true, IsWhole: true, ClosesConnection: false } last]
        || connection is { EndedByServer: not null } or { IsRetired: true } or { Says408: true }
        || connection.KeepAlive is not null
        || generator.Workflow.Scenario?.ConnectionPerRun == true
        // Its age includes the tries at other addresses of its host.
        || connection.Closed!.At - Instant.Sooner(connection.Began.At, connection.Requests[0].Earliest)
            >= generator.Workflow.Scenario?.MaxConnectionAge - generator.LongestStall - GeneratorTraffic.Slack
        || last.Logged!.Request.Header("Upgrade") is not null
        || !generator.AddressesOf(connection.Host)[^1].Addresses.Contains(connection.Address);

    private IEnumerable<string> OfSockets(GeneratorTraffic generator)
    {
        Judged += generator.Connections.Count;
        var kernel = generator.Kernel;
        if (kernel.OpenSockets > 0) yield return $"{generator} has left {kernel.OpenSockets} sockets open";
        // A user has one for each server and one WebSocket. One of HTTP/2 can be ending beside its successor.
        var servers = generator.Requests.Select(request => request.Logged?.Request.Host).Distinct().Count();
        var each = (generator.IsHttp2 ? 2 : 1)
            * (generator.UnsentMax > 0 ? LoadJob.Hosts.Count : Math.Max(1, servers))
            + (generator.Workflow.UsesWebSockets ? 1 : 0);
        // A socket that finds no port is open for a moment, and its server may never get a request.
        var portless = kernel.Shortages > 0 ? generator.Life.Loops : 0;
        if (UsersOf(generator) is { } users)
        {
            if (kernel.OpenSocketsMax > (Math.Max(1, users) * each) + portless)
                yield return $"{generator} had {kernel.OpenSocketsMax} sockets open for {users} users";
            var owners = 1 + users + kernel.OpenSocketsMax + (generator.Steps.Count * generator.Life.Loops);
            var (type, kept) = generator.Life.Growth;
            if (kept > KeptItemsMax * owners)
                yield return $"{generator} has kept {kept} of {type} for {users} users";
        }

        foreach (var connection in generator.Connections)
        {
            if (connection.Closed!.At < generator.Life.Ended && !HasReasonToClose(generator, connection))
                yield return $"{generator} has closed {connection}, which it could have used again";
        }
    }
}
