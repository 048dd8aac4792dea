using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Benchmarks;

/// <summary>How much load one core makes, beside its peers against the same nginx.</summary>
/// <param name="seconds">Of a turn; null for that of each case.</param>
/// <param name="rounds">Null for as many as fit into the time of each case.</param>
internal sealed class GeneratorRace(OwnGenerator own, Nginx nginx, Goals goals, int? seconds, int? rounds)
{
    /// <summary>The case for the loads that have no peer.</summary>
    public const string Alone = "alone";

    private const string Limit = "bare loop";
    private const int SecondsAlone = 3;
    private const int Connections = 32;
    private const int PacedRate = 20_000;
    private const int ManyConnections = 10_000;

    private const string OverHttp2 = """{ "http": { "version": "2" }, "steps": [{ "url": "URL" }] }""";

    // More connections at once than a listener can queue are refused for seconds.
    private static readonly Duration Ramp = Duration.FromSeconds(2);

    // Our generator checks the certificate, as it does for a user. The peers check none.
    private readonly Launcher _launcher = Launcher.OfGenerator.With("SSL_CERT_FILE", nginx.Authority);

    private readonly List<string> _wrongCounts = [];
    private readonly List<string> _notes = [];

    public static IReadOnlyList<Case> Cases { get; } =
    [
        new("http", "HTTP/1.1", server => server.Plain, Seconds: 30) { IsPlain = true },
        new("https", "HTTPS", server => server.Tls),
        new("many", "HTTPS, 1,000 connections", server => server.Tls, Users: 1000, TurnMs: 250, Start: 6),
        new("http2", "HTTP/2 with TLS", server => server.Http2, Peer: "h2load"),
        new("large", "HTTPS, responses of 100 kB", server => $"{server.Tls}large"),
        new("new", "new TLS connections", server => $"{server.TlsWithoutTickets}close", TurnMs: 500),
        new("resumed", "the same with session tickets", server => $"{server.Tls}close", TurnMs: 500),
    ];

    /// <param name="build">Another build of ours that is a peer too; null for none.</param>
    /// <param name="hasTools">Whether wrk or h2load, and the bare loop, are peers.</param>
    public void Race(IReadOnlyList<Case> cases, (string Name, OwnGenerator Generator)? build, bool hasTools)
    {
        MarkdownTable.Begin(
            "Case", "Peer", "Rounds", "Requests/s", "Ratio (95%)", "Ours is", "CPU for each, µs",
            "Ratio (95%)", "nginx busy, %");
        List<Outcome> outcomes = [.. cases.SelectMany(one => Race(one, build, hasTools))];
        Console.WriteLine("\nEach pair is ours / the peer's. A ratio above 1 means that ours is better.");
        _notes.ForEach(Console.WriteLine);
        foreach (var (one, peer, speed) in outcomes.Where(outcome => outcome.Peer != Limit))
        {
            if (one.IsPlain && peer == one.Peer)
                goals.Speed($"{one.Name}: faster than {peer}", speed.IsSurelyAboveOne);
            else goals.Speed($"{one.Name}: not shown to be slower than {peer}", !speed.IsSurelyBelowOne);
        }

        JudgeCounts();
    }

    public void RunAlone()
    {
        var length = seconds ?? SecondsAlone;
        var users = OwnGenerator.Users(nginx.Plain, Connections, length);
        MarkdownTable.Begin("HTTP/1.1", "Requests/s", "CPU for each, µs", "p50, ms", "p99, ms");
        Show("one request", Run(users));
        var paced = Run(OwnGenerator.Rate(nginx.Plain, PacedRate, length));
        Show("`rate` 20,000", paced);
        var crowd = OwnGenerator.Users(nginx.Plain, ManyConnections, Math.Max(length, SecondsAlone));
        Show("10,000 users", Run(crowd with { Ramp = Ramp }));
        Console.WriteLine();
        goals.Speed($"all of {PacedRate} requests/s are sent", paced.Requests == (long)PacedRate * length);
        goals.Speed($"at most 0.1% are late by over 1 ms ({paced.LateShare:P2})", paced.LateShare <= 0.001);
        JudgeCounts();
    }

    private static double PerSecond(LoadTurn turn) => turn.PerSecond;

    private static double Cpu(LoadTurn turn) => turn.CpuMicroseconds;

    private static double Busy(LoadTurn turn) => turn.BusyShare * 100;

    private static void Show(string title, LoadFigures load) => MarkdownTable.Row(
        $"{title}", $"{load.PerSecond:N0}", $"{load.CpuMicroseconds:F1}", $"{load.P50Ms:F2}",
        $"{load.P99Ms:F2}");

    private static Outcome Show(Case one, string peer, List<LoadTurn> ours, List<LoadTurn> theirs)
    {
        var speed = Ratio.Of(ours, theirs, PerSecond);
        // The bare loop never sleeps, so its CPU time says nothing.
        var cpu = $"{Turns.Median(ours, Cpu):F1} / {Turns.Median(theirs, Cpu):F1}";
        MarkdownTable.Row(
            $"{one.Title}", $"{peer}", $"{ours.Count}",
            $"{Turns.Median(ours, PerSecond):N0} / {Turns.Median(theirs, PerSecond):N0}", $"{speed}",
            $"{speed.Verdict}", $"{(peer == Limit ? "" : cpu)}",
            $"{(peer == Limit ? null : Ratio.Of(theirs, ours, Cpu))}",
            $"{Turns.Median(ours, Busy):F0} / {Turns.Median(theirs, Busy):F0}");
        return new Outcome(one, peer, speed);
    }

    private Rival Ours(string name, OwnGenerator generator, Case one) =>
        new(name, (launcher, length) =>
        {
            var workflow = OwnGenerator.Users(one.Url(nginx), one.Users, length);
            return generator.Run(
                launcher, one.Peer == "h2load" ? OwnGenerator.WithSteps(workflow, OverHttp2) : workflow);
        });

    private Rival Tool(Case one) => new(one.Peer, (launcher, length) => one.Peer == "h2load"
        ? OtherGenerators.H2load(launcher, one.Url(nginx), one.Users, length)
        : OtherGenerators.Wrk(launcher, one.Url(nginx), one.Users, length));

    private List<Outcome> Race(Case one, (string Name, OwnGenerator Generator)? build, bool hasTools)
    {
        List<Rival> rivals = [Ours("ours", own, one)];
        if (build is var (name, generator)) rivals.Add(Ours(name, generator, one));
        if (hasTools) rivals.Add(Tool(one));
        Check(one, rivals);
        var turns = Take(one, rivals, hasLimit: hasTools && one.IsPlain);
        var peers = rivals.Select(rival => rival.Name).Append(Limit);
        return [.. peers.Zip(turns).Skip(1).Select(peer => Show(one, peer.First, turns[0], peer.Second))];
    }

    // In the race, only nginx counts. So each generator first runs to its end once, and reports its errors.
    private void Check(Case one, List<Rival> rivals)
    {
        var ours = Counted(() => rivals[0].Run(_launcher, one.Start));
        foreach (var peer in rivals.Skip(1))
        {
            var theirs = nginx.Serve(() => peer.Run(_launcher, one.Start));
            if (theirs.Figures.Errors is > 0 and var errors)
                _notes.Add($"{one.Name}: {peer.Name} had {errors} errors");
            if (theirs.ResumedShare is { } share)
                _notes.Add($"{one.Name}: nginx resumed {ours.ResumedShare:P0} of our sessions and {share:P0} "
                    + $"of {peer.Name}'s");
        }
    }

    private List<LoadTurn>[] Take(Case one, List<Rival> rivals, bool hasLimit)
    {
        var length = TimeSpan.FromMilliseconds(1000 * seconds ?? one.TurnMs);
        var paused = new List<PausedGenerator>();
        try
        {
            foreach (var rival in rivals)
            {
                paused.Add(new PausedGenerator(
                    nginx, _launcher, launcher => rival.Run(launcher, PausedGenerator.Seconds),
                    TimeSpan.FromSeconds(one.Start)));
            }

            var turns = paused.ConvertAll<Func<LoadTurn>>(generator => () => generator.Take(length));
            if (hasLimit) turns.Add(() => BareLoop.Take(nginx, one.Users, length));
            return rounds is { } count
                ? Turns.Take(count, turns)
                : Turns.TakeFor(TimeSpan.FromSeconds(one.Seconds), turns);
        }
        finally
        {
            paused.ForEach(generator => generator.Dispose());
        }
    }

    private LoadFigures Run(WorkflowSpec workflow) => Counted(() => own.Run(_launcher, workflow)).Figures;

    private ServedLoad Counted(Func<LoadFigures> generate)
    {
        var load = nginx.Serve(generate);
        var (requests, errors) = (load.Figures.Requests, load.Figures.Errors);
        if (!load.IsCountedRight)
            _wrongCounts.Add($"we counted {requests} requests and {errors} errors; nginx {load.Served}");
        return load;
    }

    private void JudgeCounts()
    {
        foreach (var wrong in _wrongCounts) Console.WriteLine($"  {wrong}");
        goals.Bound("no errors, and nginx's count in every whole run", _wrongCounts.Count == 0);
        _wrongCounts.Clear();
    }

    /// <param name="Start">Seconds that are enough to open all connections.</param>
    /// <param name="Seconds">Of all turns together.</param>
    internal sealed record Case(
        string Name, string Title, Func<Nginx, string> Url, string Peer = "wrk", int Users = Connections,
        int TurnMs = 100, int Start = 1, int Seconds = 20)
    {
        /// <summary>Whether the bare loop can run it.</summary>
        public bool IsPlain { get; init; }
    }

    /// <param name="Run">Makes load for so many seconds.</param>
    private sealed record Rival(string Name, Func<Launcher, int, LoadFigures> Run);

    private sealed record Outcome(Case Case, string Peer, Ratio Speed);
}
