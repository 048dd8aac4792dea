using System.Text.Json;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Measures what a user does: <c>hyperscale run</c>, and then its peer, against the same nginx. Each
/// turn starts a whole program anew, and nothing is pinned.</summary>
/// <param name="other">Another build of ours, which also meets the peer; null for none.</param>
internal sealed class ProgramRace(string program, string? other, Nginx nginx, string folder, Goals goals)
{
    /// <summary>The case with a login, an extract and a check, beside k6.</summary>
    public const string Script = "script";

    /// <summary>The case of a page with its assets, beside k6.</summary>
    public const string Page = "page";

    private const string Steps = """
        steps: [
            { url: "${TARGET}/login", body: { user: "u${vu}" }, extract: { token: $.token } },
            { url: "${TARGET}/items", auth: { bearer: "${token}" }, extract: { id: "$.items[1].id" } },
            { url: "${TARGET}/items/${id}", auth: { bearer: "${token}" },
              check: { named: { json: $.name, is: cup } } }]
        """;

    private const string StepsOfK6 = """
        const token = http.post('TARGET/login', JSON.stringify({ user: `u${__VU}` }),
          { responseType: 'text', headers: { 'Content-Type': 'application/json' } }).json('token');
        const params = { responseType: 'text', headers: { Authorization: `Bearer ${token}` } };
        const id = http.get('TARGET/items', params).json('items.1.id');
        check(http.get(`TARGET/items/${id}`, params), { named: r => r.json('name') === 'cup' });
        """;

    // Our generator checks the certificate, as it does for a user. The peers check none.
    private readonly Launcher _launcher = Launcher.Unpinned.With("SSL_CERT_FILE", nginx.Authority);

    private readonly List<(string Goal, bool IsMet)> _speeds = [];
    private bool _isCountedRight = true;

    public required int Seconds { get; init; }

    public required int Rounds { get; init; }

    public void Run(IReadOnlyList<GeneratorRace.Case> cases, IReadOnlyList<string> scripts)
    {
        Directory.CreateDirectory(folder);
        MarkdownTable.Begin(
            "Case", "Peer", "Requests/s", "Ratio (95%)", "Requests for each CPU second", "Ratio (95%)");
        foreach (var one in cases) Race(one);
        if (scripts.Contains(Script)) RaceScript();
        if (scripts.Contains(Page)) RacePage();
        Console.WriteLine("\nEach pair is ours / the peer's. A ratio above 1 means that ours is better.");
        foreach (var (goal, isMet) in _speeds) goals.Speed(goal, isMet);
        goals.Bound("no errors, and nginx's count in every run", _isCountedRight);
    }

    private static double PerSecond(LoadFigures load) => load.PerSecond;

    private static double PerCpuSecond(LoadFigures load) => 1e6 / load.CpuMicroseconds;

    private void Race(GeneratorRace.Case one)
    {
        int[] settings = [.. new[] { 1, 2, Math.Min(Launcher.Cores.Count, one.Users) }.Distinct()];
        var version = one.Peer == "h2load" ? ", version: 2" : "";
        var speed = Race(
            one.Title, one.Users, $"http: {{ url: '{one.Url(nginx)}'{version} }}",
            [.. settings.Select(threads => ($"{one.Peer} -t{threads}", Peer(threads)))]);
        _speeds.Add(one.IsPlain
            ? ($"{one.Name}: surely faster than {one.Peer}", speed.IsSurelyAboveOne)
            : ($"{one.Name}: at least as fast as {one.Peer}", speed.Median >= 1));

        Func<LoadFigures> Peer(int count) => () => OfPeer(() => one.Peer == "h2load"
            ? OtherGenerators.H2load(_launcher, one.Url(nginx), one.Users, Seconds, count)
            : OtherGenerators.Wrk(_launcher, one.Url(nginx), one.Users, Seconds, count));
    }

    private void RaceScript()
    {
        var (target, users) = (nginx.Plain.TrimEnd('/'), GeneratorRace.Cases[0].Users);
        var theirs = StepsOfK6.Replace("TARGET", target, StringComparison.Ordinal);
        Race(
            "login, extract and check", users, Steps.Replace("${TARGET}", target, StringComparison.Ordinal),
            ("k6", () => OfPeer(() => OtherGenerators.K6Iterating(
                _launcher, theirs, users, Seconds, Path.Combine(folder, "script.js")))));
    }

    // k6 gets the URLs ready-made, and parses no HTML.
    private void RacePage()
    {
        var (target, users) = (nginx.Plain, GeneratorRace.Cases[0].Users);
        var assets = Enumerable.Range(0, Nginx.Assets).Select(i => $"'{target}assets/{i}.png'");
        var theirs = $"http.get('{target}page'); http.batch([{string.Join(',', assets)}]);";
        Race(
            $"a page with {Nginx.Assets} assets", users, $"http: {{ url: '{target}page', assets: true }}",
            ("k6", () => OfPeer(() => OtherGenerators.K6Iterating(
                _launcher, theirs, users, Seconds, Path.Combine(folder, "page.js")))));
    }

    /// <param name="requests">The workflow's field with what it sends.</param>
    /// <param name="peers">Each setting takes part in all rounds, because a few rounds can choose the wrong
    /// one.</param>
    private Ratio Race(
        string title, int users, string requests, params (string Name, Func<LoadFigures> Run)[] peers)
    {
        var job = Path.Combine(folder, "job.yaml");
        File.WriteAllText(job, $$"""
            name: race
            workflows:
              - { name: load, kind: http, vus: {{users}}, duration: {{Seconds}}s, {{requests}} }
            """);
        List<Func<LoadFigures>> rivals = [() => Ours(program, job, users), .. peers.Select(one => one.Run)];
        if (other is not null) rivals.Add(() => Ours(other, job, users));
        var turns = Turns.Take(Rounds, rivals);
        var (peer, theirs) = peers.Zip(turns.Skip(1)).MaxBy(one => Turns.Median(one.Second, PerSecond));
        if (other is not null) Show($"{title}, other build", turns[^1]);
        return Show(title, turns[0]);

        Ratio Show(string row, List<LoadFigures> ours)
        {
            var speed = Ratio.Of(ours, theirs, PerSecond);
            MarkdownTable.Row(
                $"{row}", $"{peer.Name}",
                $"{Turns.Median(ours, PerSecond):N0} / {Turns.Median(theirs, PerSecond):N0}", $"{speed}",
                $"{Turns.Median(ours, PerCpuSecond):N0} / {Turns.Median(theirs, PerCpuSecond):N0}",
                $"{Ratio.Of(ours, theirs, PerCpuSecond)}");
            return speed;
        }
    }

    private LoadFigures OfPeer(Func<LoadFigures> run)
    {
        var figures = nginx.Serve(run).Figures;
        if (figures.Errors > 0) Console.Error.WriteLine($"the peer had {figures.Errors} errors");
        return figures;
    }

    private LoadFigures Ours(string build, string job, int users)
    {
        var load = nginx.Serve(() =>
        {
            var text = _launcher.Run(build, "run", job, "--json", "--out", folder);
            var report = JsonSerializer.Deserialize(text, ApiJson.Compact.ReportJson)!;
            var assets = (report.Apart ?? []).SelectMany(one => one.Steps).ToList();
            return new LoadFigures(report.Totals.Requests + assets.Sum(one => one.Requests), 0)
            {
                Errors = report.Totals.Errors + assets.Sum(one => one.Errors),
            };
        });
        _isCountedRight &= load.IsCountedRight;
        // We wait for the last request of each user, and wrk and h2load do not count it.
        return load.Figures with { PerSecond = (double)(load.Served - users) / Seconds };
    }
}
