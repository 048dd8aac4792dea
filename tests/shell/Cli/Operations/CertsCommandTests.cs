using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Tests.Shell.Cli.Operations;

/// <summary><c>hyperscale certs</c> makes what a cluster needs and never loses a file.</summary>
[SupportedOSPlatform("linux")]
[NeedsLinux]
public sealed class CertsCommandTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public CertsCommandTests()
    {
        foreach (var node in Examples.Nodes)
            File.Copy(Path.Combine(Examples.Directory, "cluster", $"{node}.json"), PathOf($"{node}.json"));
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Every_node_gets_a_certificate_and_only_the_owner_can_read_the_keys()
    {
        string[] files = [.. Examples.Nodes.Select(node => PathOf($"{node}.json"))];
        var ended = await CliCall.RunAsync(["certs", "--edit", "--config", .. files]);

        Assert.Equal((0, ""), (ended.Code, ended.Error));
        foreach (var name in Examples.Nodes.Append("ca"))
            Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(PathOf($"{name}.key")));
        Assert.Equal("localhost, 127.0.0.1, ::1", HostsOf("gate-1"));
        Assert.Equal(NodeHosts.OfNodes, HostsOf("manager-1"));
        // It tries the peers, and an example cluster may run at their ports.
        var moved = Regex.Replace(
            await File.ReadAllTextAsync(files[0]), ":7[0-9]{3}", _ => $":{FreePorts.Take()}");
        await File.WriteAllTextAsync(PathOf("moved.json"), moved);
        var doctor = await CliCall.RunAsync("doctor", "--config", PathOf("moved.json"));
        Assert.Contains("gate-1.crt is valid until ", doctor.Out, StringComparison.Ordinal);
        // The node files name the certificates, so another run has nothing to add.
        var again = await CliCall.RunAsync(["certs", "--edit", "--config", .. files]);
        Assert.Equal(0, again.Code);
        Assert.DoesNotContain("\"tls\"", again.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_file_keeps_its_comments()
    {
        var file = PathOf("gate-1.json");
        var text = await File.ReadAllTextAsync(file);
        await File.WriteAllTextAsync(file, "// Gäte {1 of 3}\n" + text);

        var ended = await CliCall.RunAsync("certs", "--edit", "--config", file);

        Assert.Equal((0, ""), (ended.Code, ended.Error));
        Assert.StartsWith(
            "// Gäte {1 of 3}\n{\n  \"tls\": ", await File.ReadAllTextAsync(file), StringComparison.Ordinal);
        Assert.Equal(0, (await CliCall.RunAsync("config", "check", file)).Code);
    }

    [Theory]
    [InlineData("GATES.example", 0)]
    [InlineData("127.0.0.1", 0)]
    [InlineData("other.example", 2)]
    public async Task A_host_that_a_kept_certificate_lacks_is_refused(string host, int code)
    {
        var file = PathOf("gate-1.json");
        await CliCall.RunAsync("certs", "--config", file, "--host", "gates.example");
        var before = Texts();

        var again = await CliCall.RunAsync("certs", "--config", file, "--host", host);

        Assert.Equal(code, again.Code);
        Assert.Equal(code == 2, again.Error.Contains("add --renew", StringComparison.Ordinal));
        Assert.Equal(before, Texts());
    }

    [Fact]
    public async Task Files_are_replaced_only_on_request()
    {
        var file = PathOf("gate-1.json");
        await CliCall.RunAsync("certs", "--config", file, "--host", "gates.example");
        var before = Texts();

        var kept = await CliCall.RunAsync("certs", "--config", file);

        Assert.Contains("gate-1: kept ", kept.Out, StringComparison.Ordinal);
        Assert.Equal(before, Texts());
        var renewed = await CliCall.RunAsync("certs", "--config", file, "--renew");
        Assert.Equal(0, renewed.Code);
        var after = Texts();
        Assert.Equal(before["ca.crt"], after["ca.crt"]);
        Assert.NotEqual(before["gate-1.crt"], after["gate-1.crt"]);
        Assert.NotEqual(before["gate-1.key"], after["gate-1.key"]);
        // It keeps the names that were given by hand.
        Assert.Contains("gates.example", HostsOf("gate-1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_authority_without_its_key_is_not_replaced()
    {
        await CliCall.RunAsync("certs", "--config", PathOf("gate-1.json"));
        File.Delete(PathOf("ca.key"));

        var ended = await CliCall.RunAsync("certs", "--config", PathOf("gate-2.json"));

        Assert.Equal(2, ended.Code);
        Assert.Contains("ca.key does not exist; copy the key", ended.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(PathOf("gate-2.crt")));
    }

    private string PathOf(string file) => Path.Combine(_directory, file);

    private SortedDictionary<string, string> Texts() => new(
        Directory.GetFiles(_directory).ToDictionary(file => Path.GetFileName(file), File.ReadAllText),
        StringComparer.Ordinal);

    private string HostsOf(string node)
    {
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(PathOf($"{node}.crt"));
        return string.Join(", ", CertificateNames.HostsOf(certificate));
    }
}
