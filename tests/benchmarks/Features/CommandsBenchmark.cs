using System.Diagnostics;
using System.Text.Json;
using Hyperscale.Det.Testing;

namespace Hyperscale.Det.Benchmarks.Features;

/// <summary>How long the commands, the HTTP API and the package for C# take, for a usual job and for one of
/// ten times its size.</summary>
internal sealed class CommandsBenchmark : IBenchmark
{
    private const int UsualSteps = 20;
    private const int RowsForStep = 2500;
    private const int Rounds = 3;

    private static readonly string[] Commands =
    [
        "validate JOB", "preview JOB", "try JOB", "run JOB --out FOLDER", "convert FOLDER/visit.har",
        "compare FOLDER/report.json FOLDER/report.json", "submit JOB GATE", "route JOB GATE", "jobs GATE",
        "status ID GATE", "watch ID GATE", "explain ID GATE", "report ID FOLDER/report.html GATE",
        "cancel ID GATE", "doctor", "schema", "setup FOLDER/cluster.yaml --out NEW", "config check NODE",
        "token ci --file NEW", "backup --config NODE NEW",
    ];

    private static readonly string[] Routes =
        ["/", "/metrics", "/v1/jobs", "/v1/jobs/ID", "/v1/jobs/ID/events?report=true"];

    public string Name => "commands";

    public string Summary =>
        "commands, the HTTP API and the package, at a usual size and at ten times that; --seed N, "
        + "--program FILE";

    public int Run(string[] options)
    {
        var given = new BenchmarkOptions(options);
        var program = given.FileOf("--program") ?? GateCluster.Program;
        if (Launcher.FaultOf([program, "nginx"]) is { } fault) return BenchmarkOptions.Refuse(fault);

        var seed = given.NumberOf("--seed") ?? Random.Shared.Next();
        using var owned = new OwnedDirectory(Directory.CreateTempSubdirectory("hyperscale-load-").FullName);
        using var nginx = owned.Own(new Nginx(owned.Next(0), Launcher.Unpinned));
        nginx.Value.AwaitReady();
        var times = new List<Dictionary<string, double>>();
        foreach (var steps in (int[])[UsualSteps, 10 * UsualSteps])
        {
            var (folder, address) = (owned.Next(steps), $"127.0.0.1:{FreePorts.Take(1)[0]}");
            WriteInputs(folder, nginx.Value.Plain, steps, new Random(seed));
            using var cluster = owned.Own(
                ChildProcess.Start(program, ["dev", "--http", address, "--cores", "64"], "ready in"));
            cluster.Value.AwaitReady(TimeSpan.FromSeconds(30));
            times.Add(TimeAll(program, folder, $"http://{address}"));
        }

        MarkdownTable.Begin("Call", $"ms with {UsualSteps} steps", $"ms with {10 * UsualSteps}", "Growth");
        foreach (var (call, usual) in times[0].OrderByDescending(row => times[1][row.Key] / row.Value))
        {
            var large = times[1][call];
            MarkdownTable.Row($"`{call}`", $"{usual:N0}", $"{large:N0}", $"{large / usual:F1}");
        }

        Console.WriteLine(
            $"\nThe data file has {RowsForStep} rows, and the cluster file a worker, for each step. "
            + $"The seed is {seed}.");
        return 0;
    }

    private static Dictionary<string, double> TimeAll(string program, string folder, string gate)
    {
        var job = Path.Combine(folder, "job.yaml");
        var report = Launcher.Unpinned.Run(program, "run", job, "--json", "--out", folder, "--gate", gate);
        var id = JsonElement.Parse(report).GetProperty("id").GetString()!;
        var node = SetUpGate(program, folder);
        var times = new Dictionary<string, double>();
        foreach (var command in Commands)
        {
            var words = command.Split(' ').Select(word => word switch
            {
                "JOB" => job,
                "NODE" => node,
                "NEW" => Path.Combine(folder, Path.GetRandomFileName()),
                "ID" => id,
                "GATE" => $"--gate={gate}",
                _ => word.Replace("FOLDER", folder, StringComparison.Ordinal),
            });
            times[command.Split(' ')[0]] = Time(() => Launcher.Unpinned.Run(program, [.. words]));
        }

        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (var route in Routes)
        {
            var url = new Uri(gate + route.Replace("ID", id, StringComparison.Ordinal));
            times[$"GET {route}"] = Time(() => client.GetStringAsync(url).Wait());
        }

        var settings = new RunOptions { Cluster = new ClusterAddress(gate) };
        times["LoadTest.RunAsync"] = Time(() => LoadTest.RunAsync(JobSource.FromFile(job), settings).Wait());
        return times;
    }

    /// <returns>Its node file.</returns>
    private static string SetUpGate(string program, string folder)
    {
        Launcher.Unpinned.Run(program, "setup", Path.Combine(folder, "cluster.yaml"));
        var node = Directory.GetFiles(
            Path.Combine(folder, "bundles"), "g.json", SearchOption.AllDirectories)[0];
        Launcher.Unpinned.Run(program, "init", "--config", node);
        return node;
    }

    private static double Time(Action call) => Turns.Median(Enumerable.Range(0, Rounds), _ =>
    {
        var clock = Stopwatch.StartNew();
        call();
        return clock.Elapsed.TotalMilliseconds;
    });

    private static void WriteInputs(string folder, string url, int steps, Random random)
    {
        Directory.CreateDirectory(folder);
        var rows = Enumerable.Range(0, steps * RowsForStep).Select(id => $"{id},user{random.Next()}");
        File.WriteAllLines(Path.Combine(folder, "users.csv"), rows.Prepend("id,name"));

        File.WriteAllText(Path.Combine(folder, "parts.yaml"), $$"""
            data: { users: users.csv }
            flows: { login: [{ name: login, url: '{{url}}login?n=${n}&u=${users.name}',
                extract: { t: $.token } }] }
            """);
        var calls = Enumerable.Range(0, steps / 4).Select(
            number => $"{{ flow: login, with: {{ n: {number} }} }}");
        var listed = string.Join(", ", calls);
        var workflows = Enumerable.Range(0, 4).Select(number =>
            $"  - {{ name: w{number}, kind: http, vus: 1, iterations: 1, steps: [{listed}] }}");
        string[] job = ["name: commands", "include: parts.yaml", "workflows:", .. workflows];
        File.WriteAllLines(Path.Combine(folder, "job.yaml"), job);

        var workers = Enumerable.Range(1, steps).Select(number => $"w{number}: 127.0.1.{number}");
        File.WriteAllText(Path.Combine(folder, "cluster.yaml"), $$"""
            clusterId: commands
            cores: 4
            gates: { g: 127.0.0.1 }
            datacenters: { east: { managers: { m: 127.0.0.2 }, workers: { {{string.Join(", ", workers)}} } } }
            """);

        var entries = Enumerable.Range(0, steps).Select(_ => new
        {
            request = new { method = "POST", url = $"{url}items?n={random.Next()}" },
            response = new { status = 200, content = new { text = $$"""{"id":{{random.Next()}}}""" } },
        });
        var recording = JsonSerializer.Serialize(new { log = new { entries } });
        File.WriteAllText(Path.Combine(folder, "visit.har"), recording);
    }
}
