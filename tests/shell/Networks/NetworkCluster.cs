using System.Text.Json;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Networks;

/// <summary>A cluster with TLS and tokens in a <see cref="TestNetwork"/>: a host for each node, one for the
/// operator and one for the target. Each datacenter has one worker.</summary>
internal sealed class NetworkCluster : IAsyncDisposable
{
    /// <summary>The tests of all these clusters run one after the other: each has many processes.</summary>
    public const string Collection = "networks";

    /// <summary>Requests a second of <see cref="SubmitAsync(int, string)"/>, in each datacenter.</summary>
    public const int Rate = 10;

    private readonly List<NetworkNode> _nodes = [];
    private readonly string? _firstProgram;
    private string _token = "";

    private NetworkCluster(TestNetwork network, string? firstProgram) =>
        (Network, _firstProgram) = (network, firstProgram);

    public TestNetwork Network { get; }

    public string Folder { get; } = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public IReadOnlyList<NetworkNode> Nodes => _nodes;

    public TestHost Operator { get; private set; } = null!;

    public LoggingTarget Target { get; private set; } = null!;

    /// <summary>The id of the gate that the operator's commands ask.</summary>
    public string Gate { get; set; } = "gate-1";

    /// <summary>By id, such as gate-1, dc-a/manager-1 or dc-a/worker-1.</summary>
    public NetworkNode this[string id] => _nodes.First(node => node.Id == id);

    /// <summary>Makes the hosts, files and data directories. No node runs yet.</summary>
    /// <param name="managers">In each datacenter.</param>
    public static Task<NetworkCluster> CreateAsync(int gates, int managers, params string[] datacenters) =>
        CreateOfBuildAsync(program: null, gates, managers, datacenters);

    /// <param name="program">The build that makes the files and first runs the nodes; null for this one.
    /// </param>
    public static async Task<NetworkCluster> CreateOfBuildAsync(
        string? program, int gates, int managers, params string[] datacenters)
    {
        var cluster = new NetworkCluster(await TestNetwork.CreateAsync(), program);
        try
        {
            for (var i = 1; i <= gates; i++) await cluster.AddAsync($"gate-{i}", "gate", "");
            foreach (var name in datacenters)
            {
                for (var i = 1; i <= managers; i++)
                    await cluster.AddAsync($"{name}/manager-{i}", "manager", name);
                await cluster.AddAsync($"{name}/worker-1", "worker", name);
            }

            await cluster.PrepareAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>The hosts of the nodes whose ids begin like this.</summary>
    public IReadOnlyList<TestHost> HostsOf(string beginning) =>
    [
        .. _nodes.Where(node => node.Id.StartsWith(beginning, StringComparison.Ordinal))
            .Select(node => node.Host),
    ];

    /// <summary>Starts all nodes, and waits until each datacenter can take a job.</summary>
    /// <param name="variables">Settings of every node, each as NAME=VALUE.</param>
    public async Task StartAsync(params string[] variables)
    {
        await Task.WhenAll(_nodes.Select(node => node.StartAsync(variables, _firstProgram)));
        await WaitForCoresAsync();
    }

    /// <summary>Waits until the gate has heard of free cores in each datacenter.</summary>
    public async Task WaitForCoresAsync()
    {
        await WaitFor.TrueAsync(async () =>
        {
            var told = await RunAsync("status", "--cluster", "--json");
            if (told.Code != 0) return false;
            return JsonSerializer.Deserialize(told.Out, ApiJson.Compact.ClusterJson)!.Datacenters
                .All(datacenter => datacenter.Heard?.CoresFree > 0);
        });
    }

    /// <summary>Adds a node with a host of its own. <see cref="WriteFiles"/> makes its file.</summary>
    public async Task<NetworkNode> AddAsync(string id, string role, string datacenter)
    {
        var name = $"{id.Replace('/', '-')}-{_nodes.Count}";
        var host = await Network.AddHostAsync(name);
        _nodes.Add(new NetworkNode(id, role, datacenter, host, Path.Combine(Folder, $"{name}.json")));
        return _nodes[^1];
    }

    /// <summary>Writes the files of all nodes, with the addresses that their hosts have now.</summary>
    public void WriteFiles()
    {
        foreach (var node in _nodes) File.WriteAllText(node.File, TextOf(node));
    }

    /// <summary>Starts a command that asks a gate, on the operator's host.</summary>
    public CliProcess Start(params string[] arguments) => Operator.Start(
        [$"HYPERSCALE_TOKEN={_token}", $"HYPERSCALE_CA={Folder}/ca.crt"],
        [.. arguments, "--gate", $"https://{this[Gate].Host.Address}:8400"]);

    /// <summary>Runs such a command to its end.</summary>
    public async Task<CliResult> RunAsync(params string[] arguments)
    {
        await using var process = Start(arguments);
        return await process.EndAsync();
    }

    /// <summary>Submits a job that sends load at <see cref="Rate"/>, and gives its id.</summary>
    /// <param name="fields">More fields of the job, each with a comma behind it.</param>
    public Task<string> SubmitAsync(int seconds, string fields = "") => SubmitAsync($$"""
        { "name": "load", {{fields}} "workflows": [
          { "name": "get", "kind": "http", "cores": 1, "duration": "{{seconds}}s", "rate": {{Rate}},
            "http": { "url": "${TARGET}/", "timeout": "30s" } } ] }
        """);

    /// <summary>Submits a job whose files are in <see cref="Folder"/>, and gives its id.</summary>
    public async Task<string> SubmitAsync(string job)
    {
        await using var process = StartSubmitting(job);
        var submitted = await process.EndAsync();
        Assert.True(submitted.Code == 0, submitted.Error);
        return submitted.Out.Trim();
    }

    public CliProcess StartSubmitting(string job)
    {
        var file = Path.Combine(Folder, "job.json");
        File.WriteAllText(file, job);
        return Start("submit", file, "--target", Target.Url);
    }

    /// <summary>Waits until a job has completed. Each request of its result must be in the target's log
    /// once, and no workflow may have been tried again.</summary>
    public async Task CompletesUndisturbedAsync(string job)
    {
        var ended = await RunAsync("watch", job);
        Assert.True(ended.Code == 0, ended.Out + ended.Error);
        var told = await RunAsync("explain", job, "--json");
        var budget = JsonSerializer.Deserialize(told.Out, ApiJson.Compact.ExplanationJson)!.RetryBudget;
        Assert.Empty(budget.Grants.Select(grant => grant.Cause));
        Assert.NotEmpty(Target.Log);
        Assert.Equal(Target.Log.Count, await RequestsOfAsync(job));
    }

    /// <summary>How many requests the result of an ended job has.</summary>
    public async Task<long> RequestsOfAsync(string job)
    {
        var file = Path.Combine(Folder, "report.json");
        await RunAsync("report", job, file);
        using var report = JsonDocument.Parse(await File.ReadAllTextAsync(file));
        return report.RootElement.GetProperty("totals").GetProperty("requests").GetInt64();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes) await node.KillAsync();
        if (Target is not null) await Target.DisposeAsync();
        await Network.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
    }

    private async Task PrepareAsync()
    {
        Operator = await Network.AddHostAsync("operator");
        Target = LoggingTarget.Start(await Network.AddHostAsync("target"));
        _token = (await SucceedAsync(
            "token", "operator", "--role", "operate", "--file", $"{Folder}/tokens.json")).Trim();
        WriteFiles();
        await SucceedAsync(["certs", "--config", .. _nodes.Select(node => node.File)]);
        await SucceedAsync(["init", "--config", .. _nodes.Select(node => node.File)]);
    }

    private async Task<string> SucceedAsync(params string[] arguments)
    {
        await using var process = Operator.Start([], arguments, _firstProgram);
        var ended = await process.EndAsync();
        Assert.True(ended.Code == 0, ended.Error);
        return ended.Out;
    }

    private string TextOf(NetworkNode node)
    {
        var name = node.Id.Replace('/', '-');
        var stores = $""" "listen": "0.0.0.0:7100", "dataDirectory": "data/{name}" """;
        var own = node.Role switch
        {
            "gate" => $""" {stores}, "httpListen": "0.0.0.0:8400", "tokens": "tokens.json" """,
            "manager" => $""" {stores}, "datacenter": "{node.Datacenter}" """,
            _ => $""" "cores": 2, "datacenter": "{node.Datacenter}" """,
        };
        var datacenters = _nodes.Select(other => other.Datacenter).Where(dc => dc != "").Distinct()
            .Select(dc => $$"""{ "name": "{{dc}}", "managers": [ {{MembersOf(dc)}} ] }""");
        return $$"""
            { "clusterId": "networks", "nodeId": "{{node.Id}}", "role": "{{node.Role}}", {{own}},
              "security": "required",
              "tls": { "certificate": "{{name}}.crt", "key": "{{name}}.key", "authority": "ca.crt" },
              "topology": {
                "gates": [ {{MembersOf("")}} ], "datacenters": [ {{string.Join(", ", datacenters)}} ] } }
            """;
    }

    private string MembersOf(string datacenter) => string.Join(
        ", ",
        _nodes.Where(node => node.Datacenter == datacenter && node.Role != "worker")
            .Select(node => $$"""{ "id": "{{node.Id}}", "address": "{{node.Host.Address}}:7100" }"""));
}
