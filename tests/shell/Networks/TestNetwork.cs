using System.Diagnostics;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Networks;

/// <summary>Hosts as network namespaces, each in a subnet of its own. All packets between them pass a router
/// with a firewall.</summary>
/// <remarks>Nothing leads out of it, and the machine's own network and rules stay as they are. Disposing it
/// removes all namespaces.</remarks>
internal sealed class TestNetwork : IAsyncDisposable
{
    private static int _networks;

    private readonly string _prefix = $"net-{Environment.ProcessId}-{Interlocked.Increment(ref _networks)}";
    private readonly List<string> _namespaces = [];
    private readonly List<string> _rules = [];
    private int _hosts;
    private int _forgotten;

    private TestNetwork()
    {
    }

    private string Router => $"{_prefix}-router";

    /// <summary>A network without hosts. It skips the test where none can be made.</summary>
    public static async Task<TestNetwork> CreateAsync()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "network namespaces need root");
        foreach (var program in new[] { "ip", "nft" })
            Missing.SkipWhen(!IsInstalled(program), $"{program} is missing; install iproute2 and nftables");
        var network = new TestNetwork();
        // Root in a container often lacks the right.
        var made = await TryAsync("", "ip", "netns", "add", network.Router);
        Assert.SkipUnless(made.Code == 0, $"cannot make a network namespace: {made.Error}");
        network._namespaces.Add(network.Router);
        try
        {
            await network.OnRouterAsync("1", "tee", "/proc/sys/net/ipv4/ip_forward");
            await network.ApplyAsync();
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    public async Task<TestHost> AddHostAsync(string name)
    {
        var host = new TestHost($"{_prefix}-{name}", $"10.77.{++_hosts}");
        await RunAsync("", "ip", "netns", "add", host.Namespace);
        _namespaces.Add(host.Namespace);
        await RunAsync(
            $"""
            link add name to{_hosts} type veth peer name eth0 netns {host.Namespace}
            address add {host.Subnet}.1/24 dev to{_hosts}
            link set to{_hosts} up
            """,
            "ip", "-n", Router, "-batch", "-");
        await RunAsync("link set lo up\nlink set eth0 up", "ip", "-n", host.Namespace, "-batch", "-");
        await MoveAsync(host);
        return host;
    }

    /// <summary>Gives a host another address. Nothing answers at the old one.</summary>
    public static Task MoveAsync(TestHost host)
    {
        host.Number++;
        return RunAsync(
            $"""
            address flush dev eth0
            address add {host.Address}/24 dev eth0
            route replace default via {host.Subnet}.1
            """,
            "ip", "-n", host.Namespace, "-batch", "-");
    }

    /// <summary>Drops all packets between two groups of hosts.</summary>
    public Task CutAsync(IReadOnlyList<TestHost> some, IReadOnlyList<TestHost> others) => AddAsync(
        $"ip saddr {SetOf(some)} ip daddr {SetOf(others)} drop",
        $"ip saddr {SetOf(others)} ip daddr {SetOf(some)} drop");

    /// <summary>Drops a share of the packets between these hosts, at random.</summary>
    public Task LosePacketsAsync(IReadOnlyList<TestHost> hosts, int percent) =>
        AddAsync($"ip saddr {SetOf(hosts)} ip daddr {SetOf(hosts)} numgen random mod 100 < {percent} drop");

    /// <summary>Lets these hosts open connections to others, and lets no other host open one to
    /// them.</summary>
    public Task AllowOnlyOutgoingAsync(IReadOnlyList<TestHost> inside) =>
        AddAsync($"ip saddr != {SetOf(inside)} ip daddr {SetOf(inside)} ct direction original drop");

    /// <summary>The firewall forgets the open connections between these hosts, as after a restart: it drops
    /// their packets and tells nobody. New connections work.</summary>
    public Task ForgetConnectionsAsync(IReadOnlyList<TestHost> hosts) => AddAsync(
        $"ip saddr {SetOf(hosts)} ip daddr {SetOf(hosts)} ip protocol tcp ct mark < {++_forgotten} drop");

    /// <summary>Lets all packets pass again.</summary>
    public Task HealAsync()
    {
        _rules.Clear();
        return ApplyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        var commands = string.Join('\n', _namespaces.Select(name => $"netns delete {name}"));
        await RunAsync(commands, "ip", "-force", "-batch", "-");
    }

    private Task AddAsync(params string[] rules)
    {
        _rules.AddRange(rules);
        return ApplyAsync();
    }

    // The mark of a connection says how often the firewall had forgotten when it was opened.
    private Task ApplyAsync() => OnRouterAsync(
        $$"""
        flush ruleset
        table ip firewall {
          chain forward {
            type filter hook forward priority 0; policy accept;
            tcp flags & (syn | ack) == syn ct mark set {{_forgotten}}
            {{string.Join('\n', _rules)}}
          }
        }
        """,
        "nft", "-f", "-");

    private Task OnRouterAsync(string input, params string[] command) =>
        RunAsync(input, ["ip", "netns", "exec", Router, .. command]);

    private static string SetOf(IEnumerable<TestHost> hosts) =>
        $"{{ {string.Join(", ", hosts.Select(host => $"{host.Subnet}.0/24"))} }}";

    private static bool IsInstalled(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
            .Any(directory => File.Exists(Path.Combine(directory, program)));

    private static async Task RunAsync(string input, params string[] command)
    {
        var ended = await TryAsync(input, command);
        Assert.True(ended.Code == 0, $"{string.Join(' ', command)}: {ended.Error}");
    }

    private static async Task<CliResult> TryAsync(string input, params string[] command)
    {
        using var process = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        if (input != "") await process.StandardInput.WriteLineAsync(input);
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        return new CliResult(process.ExitCode, await output, await error);
    }
}
