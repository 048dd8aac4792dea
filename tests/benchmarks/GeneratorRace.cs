using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Benchmarks;

/// <summary>How much load one core makes, beside wrk and h2load against the same nginx.</summary>
/// <remarks>They take turns, and the round with the median of requests/s counts.</remarks>
internal sealed class GeneratorRace(OwnGenerator own, Nginx nginx, Goals goals, int? seconds, int rounds)
{
    /// <summary>The case for the loads that have no peer.</summary>
    public const string Alone = "alone";

    private const int SecondsDefault = 3;
    private const int Connections = 32;
    private const int PacedRate = 20_000;
    private const int ManyConnections = 10_000;
    private const double ShareOfStepsMin = 0.8;
    private const long MemoryMax = 500L * 1024 * 1024;

    private const string OverHttp2 = """{ "http": { "version": "2" }, "steps": [{ "url": "URL" }] }""";

    // What a step costs: values, headers and an answer that is kept.
    private const string Steps = """
        { "variables": { "item": { "random": [1, 1000] } },
          "steps": [{ "url": "URL?item=${item}", "check": { "ok": { "status": 200 } } },
                    { "url": "URL?vu=${vu}" }] }
        """;

    // More connections at once than a listener can queue are refused for seconds.
    private static readonly Duration Ramp = Duration.FromSeconds(2);

    // Our generator checks the certificate, as it does for a user. The peers check none.
    private readonly Launcher _launcher = Launcher.OfGenerator.With("SSL_CERT_FILE", nginx.Authority);

    public static IReadOnlyList<Case> Cases { get; } =
    [
        new("http", "HTTP/1.1", server => server.Plain),
        new("https", "HTTPS", server => server.Tls),
        new("many", "HTTPS, 1,000 connections", server => server.Tls, Users: 1000, Seconds: 5),
        new("http2", "HTTP/2 with TLS", server => server.Http2, Peer: "h2load"),
        new("large", "HTTPS, answers of 100 kB", server => $"{server.Tls}large"),
        new("new", "new TLS connections", server => $"{server.TlsWithoutTickets}close"),
        new("resumed", "the same with session tickets", server => $"{server.Tls}close"),
    ];

    public void Race(IReadOnlyList<Case> cases)
    {
        MarkdownTable.Begin(
            "Case", "Peer", "Requests/s", "Ratio", "CPU for each, µs", "Ratio", "Max, ms", "nginx busy, %");
        var results = cases.Select(Race).ToList();
        Console.WriteLine("\nEach pair is ours / the peer's. A ratio above 1 means that ours is better.");
        foreach (var (one, ours, peer, _) in results.Where(result => result.Peer.ResumedShare is not null))
        {
            Console.WriteLine(
                $"{one.Title}: nginx resumed {ours.ResumedShare:P0} of our sessions "
                + $"and {peer.ResumedShare:P0} of {one.Peer}'s");
        }

        foreach (var (one, ours, peer, wrong) in results)
        {
            goals.Speed(
                $"{one.Name}: at least {one.Peer}'s requests/s, with at most its CPU for each",
                peer.Figures.Requests > 0 && ours.Figures.PerSecond >= peer.Figures.PerSecond
                && ours.Figures.CpuMicroseconds <= peer.Figures.CpuMicroseconds);
            if (peer.Figures.Requests == 0)
                Console.WriteLine($"  {one.Peer} got no answer in time; give it more with --seconds");
            if (peer.Figures.Errors > 0) Console.WriteLine($"  {one.Peer} had {peer.Figures.Errors} errors");
            if (wrong is not null) Console.WriteLine($"  {CountsOf(wrong)}");
        }

        goals.Bound("no errors, and nginx's count in every round", results.All(one => one.Wrong is null));
    }

    /// <summary>The portable generator takes turns with the native one.</summary>
    public void RacePlatforms(IReadOnlyList<Case> cases, OwnGenerator portable)
    {
        MarkdownTable.Begin("Case", "Requests/s", "Ratio", "CPU for each, µs", "p50, ms", "p99, ms");
        var wrong = new List<ServedLoad>();
        foreach (var one in cases)
        {
            List<ServedLoad> slow = [], fast = [];
            for (var round = 0; round < rounds; round++)
            {
                slow.Add(nginx.Serve(() => portable.Run(_launcher, WorkflowOf(one))));
                fast.Add(nginx.Serve(() => own.Run(_launcher, WorkflowOf(one))));
            }

            wrong.AddRange(slow.Concat(fast).Where(load => !load.IsCountedRight));
            var (a, b) = (Median(slow).Figures, Median(fast).Figures);
            MarkdownTable.Row(
                $"{one.Title}", $"{a.PerSecond:N0} / {b.PerSecond:N0}", $"{a.PerSecond / b.PerSecond:F2}",
                $"{a.CpuMicroseconds:F1} / {b.CpuMicroseconds:F1}", $"{a.P50Ms:F2} / {b.P50Ms:F2}",
                $"{a.P99Ms:F2} / {b.P99Ms:F2}");
        }

        Console.WriteLine("\nEach pair is portable / native.");
        foreach (var load in wrong) Console.WriteLine($"  {CountsOf(load)}");
        goals.Bound("no errors, and nginx's count in every round", wrong.Count == 0);
    }

    public void RunAlone()
    {
        var length = seconds ?? SecondsDefault;
        var users = OwnGenerator.Users(nginx.Plain, Connections, length);
        MarkdownTable.Begin("HTTP/1.1", "Requests/s", "CPU for each, µs", "p50, ms", "p99, ms");
        var plain = Show("one request", users);
        var steps = Show("two steps with values and a check", OwnGenerator.WithSteps(users, Steps));
        var paced = Show("`rate` 20,000", OwnGenerator.Rate(nginx.Plain, PacedRate, length));
        var crowd = OwnGenerator.Users(nginx.Plain, ManyConnections, Math.Max(length, SecondsDefault));
        var many = Show("10,000 users", crowd with { Ramp = Ramp }, watchesMemory: true);
        Console.WriteLine();
        var share = steps.Figures.PerSecond / plain.Figures.PerSecond;
        goals.Speed($"steps leave at least {ShareOfStepsMin:P0} ({share:P0})", share >= ShareOfStepsMin);
        goals.Speed(
            $"all of {PacedRate} requests/s are sent", paced.Figures.Requests == (long)PacedRate * length);
        var (late, memory) = (paced.Figures.LateShare, many.Figures.PeakMemoryBytes);
        goals.Speed($"at most 0.1% are late by over 1 ms ({late:P2})", late <= 0.001);
        goals.Bound(
            $"{ManyConnections} connections take at most {MemoryMax >> 20} MiB ({memory >> 20} MiB)",
            memory <= MemoryMax);
        var wrong = Array.FindAll([plain, steps, paced, many], load => !load.IsCountedRight);
        foreach (var load in wrong) Console.WriteLine($"  {CountsOf(load)}");
        goals.Bound("no errors, and nginx's count in every load", wrong.Length == 0);
    }

    private static string CountsOf(ServedLoad load) =>
        $"we counted {load.Figures.Requests} requests and {load.Figures.Errors} errors; nginx {load.Served}";

    private static ServedLoad Median(List<ServedLoad> loads) =>
        loads.OrderBy(load => load.Figures.PerSecond).ElementAt(loads.Count / 2);

    private ServedLoad Show(string title, WorkflowSpec workflow, bool watchesMemory = false)
    {
        var load = nginx.Serve(() => own.Run(_launcher, workflow, watchesMemory));
        var figures = load.Figures;
        MarkdownTable.Row(
            $"{title}", $"{figures.PerSecond:N0}", $"{figures.CpuMicroseconds:F1}", $"{figures.P50Ms:F2}",
            $"{figures.P99Ms:F2}");
        return load;
    }

    private WorkflowSpec WorkflowOf(Case one)
    {
        var workflow = OwnGenerator.Users(one.Url(nginx), one.Users, seconds ?? one.Seconds);
        return one.Peer == "h2load" ? OwnGenerator.WithSteps(workflow, OverHttp2) : workflow;
    }

    private (Case Case, ServedLoad Ours, ServedLoad Peer, ServedLoad? Wrong) Race(Case one)
    {
        var (url, length, isHttp2) = (one.Url(nginx), seconds ?? one.Seconds, one.Peer == "h2load");
        var workflow = WorkflowOf(one);
        List<ServedLoad> ownRounds = [], peerRounds = [];
        for (var round = 0; round < rounds; round++)
        {
            ownRounds.Add(nginx.Serve(() => own.Run(_launcher, workflow)));
            peerRounds.Add(nginx.Serve(() => isHttp2
                ? OtherGenerators.H2load(_launcher, url, one.Users, length)
                : OtherGenerators.Wrk(_launcher, url, one.Users, length)));
        }

        var (ours, peer) = (Median(ownRounds), Median(peerRounds));
        var (a, b) = (ours.Figures, peer.Figures);
        MarkdownTable.Row(
            $"{one.Title}", $"{one.Peer}",
            $"{a.PerSecond:N0} / {b.PerSecond:N0}", $"{a.PerSecond / b.PerSecond:F2}",
            $"{a.CpuMicroseconds:F1} / {b.CpuMicroseconds:F1}", $"{b.CpuMicroseconds / a.CpuMicroseconds:F2}",
            $"{a.MaxMs:N1} / {b.MaxMs:N1}", $"{ours.BusyShare * 100:F0} / {peer.BusyShare * 100:F0}");
        return (one, ours, peer, ownRounds.Find(load => !load.IsCountedRight));
    }

    internal sealed record Case(
        string Name, string Title, Func<Nginx, string> Url, string Peer = "wrk", int Users = Connections,
        int Seconds = SecondsDefault);
}
