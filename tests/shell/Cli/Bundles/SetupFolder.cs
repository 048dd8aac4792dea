using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Tests.Shell.Cli.Bundles;

/// <summary>A cluster file and its bundles; disposing it leaves nothing.</summary>
internal sealed class SetupFolder : IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("hyperscale-setup-").FullName;
    private readonly Dictionary<string, int> _ports = [];

    /// <summary>The bundle of a cluster that is all on this machine.</summary>
    public string Host => PathOf("hosts/127.0.0.1");

    public string Url => $"https://127.0.0.1:{PortOf("http-1")}";

    /// <summary>Runs a command in this process.</summary>
    public static async Task<CliResult> RunAsync(params string[] arguments) =>
        await RunAsync(TimeProvider.System, null, arguments);

    public static async Task<CliResult> RunAsync(TimeProvider time, string? token, string[] arguments)
    {
        using StringWriter output = new(), errors = new();
        var code = await CliProgram.RunAsync(
            arguments, new CliContext(output, errors, false, false, 120, time) { Token = token });
        return new CliResult(code, output.ToString(), errors.ToString());
    }

    public string PathOf(string file) => Path.Combine(_path, "bundles", file);

    public string TextOf(string file) => File.ReadAllText(PathOf(file)).Trim();

    public NodeSettings Node(string name) => NodeSettingsReader.Read(Path.Combine(Host, $"{name}.json"));

    /// <summary>Every file of the bundles, with its text.</summary>
    public Dictionary<string, string> Files() =>
        Directory.GetFiles(PathOf(""), "*", SearchOption.AllDirectories)
            .ToDictionary(file => Path.GetRelativePath(PathOf(""), file), File.ReadAllText);

    public async Task<CliResult> TrySetUpAsync(string text, TimeProvider? time = null)
    {
        // The tests read the modes of its files, and start its nodes.
        Needs.Linux();
        var file = Path.Combine(_path, "cluster.yaml");
        await File.WriteAllTextAsync(file, text);
        return await RunAsync(time ?? TimeProvider.System, null, ["setup", file]);
    }

    public async Task<string> SetUpAsync(string text, TimeProvider? time = null) =>
        Passed(await TrySetUpAsync(text, time));

    /// <summary>Takes the next step of replacing the authority.</summary>
    public Task<CliResult> ReplaceAsync(params string[] more) =>
        RunAsync(["setup", Path.Combine(_path, "cluster.yaml"), "--replace-authority", .. more]);

    /// <summary>The file of a cluster on this machine, with the datacenter east.</summary>
    public string Local(int gates, int managers, int workers, string commands = "mayReadKeys: true") => $$"""
        clusterId: test
        commands: { {{commands}} }
        ledgerGroups: 8
        cores: 4
        gates: { {{Each(gates, Gate)}} }
        datacenters:
          east:
            managers: { {{Each(managers, n => $"manager-{n}: {At($"m{n}")}")}} }
            workers: { {{Each(workers, n => $"worker-{n}: 127.0.0.1")}} }

        """;

    /// <summary>Runs a command as the client admin.</summary>
    public async Task<string> AskAsync(params string[] arguments) => Passed(await RunAsync(
        TimeProvider.System, TextOf("private/tokens/admin"),
        [.. arguments, "--gate", Url, "--ca", PathOf("clients/admin/ca.crt")]));

    /// <summary>Submits a job that runs a command, and returns its id.</summary>
    public async Task<string> SubmitAsync(string key, string command)
    {
        var file = Path.Combine(_path, $"{key}.json");
        await File.WriteAllTextAsync(Path.Combine(_path, "data.txt"), "travels with the job");
        await File.WriteAllTextAsync(file, $$"""
            { "name": "{{key}}", "files": ["data.txt"], "workflows": [ { "name": "work", "kind": "exec",
              "cores": 1, "duration": "5m", "exec": { "command": ["sh", "-c", "{{command}}"] } } ] }
            """);
        return (await AskAsync("submit", file, "--idempotency-key", key)).Trim();
    }

    public static string Passed(CliResult result)
    {
        Assert.True(result.Code == 0, result.Out + result.Error);
        return result.Out;
    }

    public void Dispose() => Directory.Delete(_path, recursive: true);

    private static string Each(int count, Func<int, string> node) =>
        string.Join(", ", Enumerable.Range(1, count).Select(node));

    private string Gate(int n) => $"gate-{n}: {{ host: {At($"g{n}")}, httpPort: {PortOf($"http-{n}")} }}";

    private string At(string node) => $"'127.0.0.1:{PortOf(node)}'";

    private int PortOf(string name) =>
        _ports.TryGetValue(name, out var port) ? port : _ports[name] = FreePorts.Take();
}

/// <summary>The real time, some days from now.</summary>
internal sealed class LaterTime(double days) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UtcNow.AddDays(days);
}
