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

    // wrk takes no shorter time.
    private const int TurnSeconds = 1;
    private const int SecondsAlone = 3;
    private const int SecondsOfSteps = 25;
    private const int Connections = 32;
    private const int PacedRate = 20_000;
    private const int ManyConnections = 10_000;
    private const double ShareOfStepsMin = 0.8;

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

    private readonly List<string> _wrongCounts = [];

    /// <summary>With the loads that have no peer, their times add up to 7 minutes.</summary>
    public static IReadOnlyList<Case> Cases { get; } =
    [
        new("http", "HTTP/1.1", server => server.Plain, Seconds: 90) { IsPlain = true },
        new("https", "HTTPS", server => server.Tls),
        new("many", "HTTPS, 1,000 connections", server => server.Tls, Users: 1000, Turn: 5, Seconds: 95),
        new("http2", "HTTP/2 with TLS", server => server.Http2, Peer: "h2load"),
        new("large", "HTTPS, answers of 100 kB", server => $"{server.Tls}large"),
        new("new", "new TLS connections", server => $"{server.TlsWithoutTickets}close"),
        new("resumed", "the same with session tickets", server => $"{server.Tls}close"),
    ];

    /// <param name="build">Another build of ours that is a peer too; null for none.</param>
    /// <param name="hasTools">Whether wrk or h2load, and the bare loop, are peers.</param>
    public void Race(IReadOnlyList<Case> cases, (string Name, OwnGenerator Generator)? build, bool hasTools)
    {
        MarkdownTable.Begin(
            "Case", "Peer", "Rounds", "Requests/s", "Ratio (95%)", "Ours is", "CPU for each, µs",
            "Ratio (95%)", "nginx busy, %");
        List<Outcome> outcomes = [.. cases.SelectMany(one => Race(one, [.. PeersOf(one, build, hasTools)]))];
        Console.WriteLine("\nEach pair is ours / the peer's. A ratio above 1 means that ours is better.");
        foreach (var note in outcomes.SelectMany(NotesOn)) Console.WriteLine(note);
        foreach (var (one, peer, _, _, speed) in outcomes.Where(outcome => !outcome.Peer.IsLimit))
        {
            if (one.IsPlain && peer.Name == one.Peer)
                goals.Speed($"{one.Name}: faster than {peer.Name}", speed.IsSurelyAboveOne);
            else
                goals.Speed($"{one.Name}: not shown to be slower than {peer.Name}", !speed.IsSurelyBelowOne);
        }

        JudgeCounts();
    }

    public void RunAlone()
    {
        var length = seconds ?? SecondsAlone;
        var users = OwnGenerator.Users(nginx.Plain, Connections, seconds ?? TurnSeconds);
        var withSteps = OwnGenerator.WithSteps(users, Steps);
        MarkdownTable.Begin("HTTP/1.1", "Requests/s", "CPU for each, µs", "p50, ms", "p99, ms");
        var turns = Take(SecondsOfSteps, [() => Run(own, users), () => Run(own, withSteps)]);
        Show("one request", turns[0]);
        Show("two steps with values and a check", turns[1]);
        var paced = Run(own, OwnGenerator.Rate(nginx.Plain, PacedRate, length));
        Show("`rate` 20,000", [paced]);
        var crowd = OwnGenerator.Users(nginx.Plain, ManyConnections, Math.Max(length, SecondsAlone));
        Show("10,000 users", [Run(own, crowd with { Ramp = Ramp })]);
        Console.WriteLine();
        var share = Ratio.Of(turns[1], turns[0], PerSecond);
        goals.Speed($"steps leave at least {ShareOfStepsMin:F2}: {share}", share.Median >= ShareOfStepsMin);
        goals.Speed(
            $"all of {PacedRate} requests/s are sent", paced.Figures.Requests == (long)PacedRate * length);
        var late = paced.Figures.LateShare;
        goals.Speed($"at most 0.1% are late by over 1 ms ({late:P2})", late <= 0.001);
        JudgeCounts();
    }

    private static double PerSecond(ServedLoad load) => load.Figures.PerSecond;

    private static double Cpu(ServedLoad load) => load.Figures.CpuMicroseconds;

    private static double Busy(ServedLoad load) => load.BusyShare * 100;

    private static IEnumerable<string> NotesOn(Outcome outcome)
    {
        var (one, peer, ours, theirs, _) = outcome;
        if (theirs.Exists(load => load.Figures.Requests == 0))
            yield return $"{one.Name}: {peer.Name} got no answer in a turn; give it more with --seconds";
        if (theirs.Sum(load => load.Figures.Errors) is > 0 and var errors)
            yield return $"{one.Name}: {peer.Name} had {errors} errors";
        if (theirs.Average(load => load.ResumedShare) is { } share)
            yield return $"{one.Name}: nginx resumed {ours.Average(load => load.ResumedShare):P0} of our "
                + $"sessions and {share:P0} of {peer.Name}'s";
    }

    private static void Show(string title, List<ServedLoad> turns) => MarkdownTable.Row(
        $"{title}", $"{Turns.Median(turns, PerSecond):N0}", $"{Turns.Median(turns, Cpu):F1}",
        $"{Turns.Median(turns, load => load.Figures.P50Ms!.Value):F2}",
        $"{Turns.Median(turns, load => load.Figures.P99Ms!.Value):F2}");

    private static void Show(Outcome outcome)
    {
        var (one, peer, ours, theirs, speed) = outcome;
        // The bare loop never sleeps, so its CPU time says nothing.
        var cpu = $"{Turns.Median(ours, Cpu):F1} / {Turns.Median(theirs, Cpu):F1}";
        MarkdownTable.Row(
            $"{one.Title}", $"{peer.Name}", $"{ours.Count}",
            $"{Turns.Median(ours, PerSecond):N0} / {Turns.Median(theirs, PerSecond):N0}", $"{speed}",
            $"{speed.Verdict}", $"{(peer.IsLimit ? "" : cpu)}",
            $"{(peer.IsLimit ? null : Ratio.Of(theirs, ours, Cpu))}",
            $"{Turns.Median(ours, Busy):F0} / {Turns.Median(theirs, Busy):F0}");
    }

    private IEnumerable<Peer> PeersOf(Case one, (string Name, OwnGenerator Generator)? build, bool hasTools)
    {
        var (url, length) = (one.Url(nginx), seconds ?? one.Turn);
        if (build is var (name, generator)) yield return new(name, () => Run(generator, WorkflowOf(one)));
        if (!hasTools) yield break;
        yield return new(one.Peer, () => nginx.Serve(() => one.Peer == "h2load"
            ? OtherGenerators.H2load(_launcher, url, one.Users, length)
            : OtherGenerators.Wrk(_launcher, url, one.Users, length)));
        if (one.IsPlain)
            yield return new("bare loop", () => Counted(() => BareLoop.Run(url, one.Users, length)), true);
    }

    private List<Outcome> Race(Case one, List<Peer> peers)
    {
        var turns = Take(one.Seconds, [() => Run(own, WorkflowOf(one)), .. peers.Select(peer => peer.Run)]);
        List<Outcome> outcomes =
        [
            .. peers.Zip(turns.Skip(1), (peer, theirs) =>
                new Outcome(one, peer, turns[0], theirs, Ratio.Of(turns[0], theirs, PerSecond))),
        ];
        outcomes.ForEach(Show);
        return outcomes;
    }

    private List<ServedLoad>[] Take(int secondsInAll, IReadOnlyList<Func<ServedLoad>> rivals) =>
        rounds is { } count
            ? Turns.Take(count, rivals)
            : Turns.TakeFor(TimeSpan.FromSeconds(secondsInAll), rivals);

    private ServedLoad Run(OwnGenerator generator, WorkflowSpec workflow) =>
        Counted(() => generator.Run(_launcher, workflow));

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
        goals.Bound("no errors, and nginx's count in every turn", _wrongCounts.Count == 0);
        _wrongCounts.Clear();
    }

    private WorkflowSpec WorkflowOf(Case one)
    {
        var workflow = OwnGenerator.Users(one.Url(nginx), one.Users, seconds ?? one.Turn);
        return one.Peer == "h2load" ? OwnGenerator.WithSteps(workflow, OverHttp2) : workflow;
    }

    /// <param name="Turn">The seconds of one turn.</param>
    /// <param name="Seconds">Of all turns together.</param>
    internal sealed record Case(
        string Name, string Title, Func<Nginx, string> Url, string Peer = "wrk", int Users = Connections,
        int Turn = TurnSeconds, int Seconds = 40)
    {
        /// <summary>Whether the bare loop can run it.</summary>
        public bool IsPlain { get; init; }
    }

    private sealed record Peer(string Name, Func<ServedLoad> Run, bool IsLimit = false);

    private sealed record Outcome(
        Case Case, Peer Peer, List<ServedLoad> Ours, List<ServedLoad> Theirs, Ratio Speed);
}
