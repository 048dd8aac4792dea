using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Three gates and three managers for each datacenter, as processes on loopback. Workers are added
/// later.</summary>
internal sealed class WholeCluster(string program, string directory, int datacenters) : IDisposable
{
    private const int Replicas = 3;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly int[] _ports = FreePorts.Take((Replicas * (datacenters + 2)) + 1);
    private readonly List<(NodeRole Role, ChildProcess Process)> _nodes = [];
    private ChildProcess? _target;

    /// <summary>The URL of a <c>hyperscale target</c> that runs beside the cluster.</summary>
    public string Target => $"http://127.0.0.1:{_ports[^1]}";

    private string Gate => $"http://{Address(datacenters + 1, 0)}";

    public IEnumerable<ChildProcess> Of(NodeRole role) =>
        _nodes.Where(node => node.Role == role).Select(node => node.Process);

    public void Start()
    {
        Directory.CreateDirectory(directory);
        var files = Enumerable.Range(0, Replicas * (datacenters + 1))
            .Select(i => MemberFile(i / Replicas, i % Replicas)).ToList();
        _target = InOwnSession(["target", "--port", $"{_ports[^1]}"], "listening");
        _target.AwaitReady(Patience);
        RunCommand(["init", "--config", .. files]);
        foreach (var (i, file) in files.Index())
            Launch(i < Replicas ? NodeRole.Gate : NodeRole.Manager, file);
    }

    /// <summary>Writes the node file of a worker. The datacenters get workers in turn.</summary>
    public string WorkerFile(int number)
    {
        var datacenter = $"dc-{(number % datacenters) + 1}";
        return Write(
            $"{datacenter}/worker-{number}",
            new JsonObject { ["role"] = "worker", ["datacenter"] = datacenter, ["cores"] = 1 });
    }

    public void Launch(NodeRole role, string file)
    {
        var process = InOwnSession([$"{role}".ToLowerInvariant(), "--config", file], "ready");
        _nodes.Add((role, process));
        process.AwaitReady(Patience);
    }

    /// <summary>Waits until a gate knows so many workers.</summary>
    public async Task UntilKnownAsync(int workers)
    {
        using var http = new HttpClient();
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Patience;)
        {
            var cluster = JsonNode.Parse(await http.GetStringAsync(new Uri($"{Gate}/v1/cluster")))!;
            var known = cluster["datacenters"]!.AsArray().Sum(one => (int?)one!["heard"]?["workers"]);
            if (known == workers) return;
            await Task.Delay(TimeSpan.FromSeconds(1));
        }

        throw new TimeoutException($"the gate at {Gate} does not know {workers} workers after {Patience}");
    }

    /// <summary>Submits a job and watches it, as a user does. Returns its report.</summary>
    public JsonNode Run(string job)
    {
        var (file, report) = (Path.Combine(directory, "job.json"), Path.Combine(directory, "report.json"));
        File.WriteAllText(file, job);
        RunCommand(["submit", file, "--gate", Gate, "--wait", "--report", report]);
        return JsonNode.Parse(File.ReadAllText(report))!;
    }

    /// <summary>The requests that the target has counted.</summary>
    public async Task<long> ServedAsync()
    {
        using var http = new HttpClient();
        return (long)JsonNode.Parse(await http.GetStringAsync(new Uri($"{Target}/stats")))!["served"]!;
    }

    public void Dispose()
    {
        _target?.Dispose();
        foreach (var node in _nodes) node.Process.Dispose();
    }

    // The kernel shares CPU between sessions, and each load process has its own. So a server needs one too,
    // as it has when it runs as a service.
    private ChildProcess InOwnSession(string[] arguments, string awaited) =>
        ChildProcess.Start("setsid", [program, .. arguments], awaited, ("TMPDIR", directory));

    private void RunCommand(string[] arguments)
    {
        using var command = ChildProcess.Start(program, arguments, awaited: null);
        command.AwaitEnd(Patience);
    }

    // Group 0 has the gates, then each datacenter has one. The last group has the HTTP ports.
    private string Address(int group, int member) => $"127.0.0.1:{_ports[(group * Replicas) + member]}";

    private static string Name(int group, int member) =>
        group == 0 ? $"gate-{member}" : $"dc-{group}/manager-{member}";

    private string MemberFile(int group, int member)
    {
        var node = group == 0
            ? new JsonObject { ["role"] = "gate", ["httpListen"] = Address(datacenters + 1, member) }
            : new JsonObject { ["role"] = "manager", ["datacenter"] = $"dc-{group}" };
        node["listen"] = Address(group, member);
        node["dataDirectory"] = $"data-{group}-{member}";
        return Write(Name(group, member), node);
    }

    private string Write(string id, JsonObject node)
    {
        IEnumerable<object> Members(int group) => Enumerable.Range(0, Replicas)
            .Select(i => new { id = Name(group, i), address = Address(group, i) });
        var sites = Enumerable.Range(1, datacenters)
            .Select(group => new { name = $"dc-{group}", managers = Members(group) });
        node["clusterId"] = "benchmark";
        node["nodeId"] = id;
        node["topology"] = JsonSerializer.SerializeToNode(new { gates = Members(0), datacenters = sites });
        var file = Path.Combine(directory, $"{id.Replace('/', '-')}.json");
        File.WriteAllText(file, node.ToJsonString());
        return file;
    }
}
