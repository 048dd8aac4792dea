using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Cli.Bundles;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Io.Security;

/// <summary>An operator adds a worker by copying the file of another one, which names that one's
/// key.</summary>
[NeedsLinux]
public sealed class CopiedNodeFileTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("worker-1.crt", "is for hyperscale:example/worker/dc-a/worker-1")]
    [InlineData("worker-3.crt", "may be the key of another node")]
    public async Task Renewing_it_is_refused_and_the_advice_gives_it_its_own_key(string named, string fault)
    {
        var (original, copy) = (PathOf("worker-1.json"), PathOf("worker-3.json"));
        File.Copy(Path.Combine(Examples.Directory, "cluster", "worker-1.json"), original);
        SetupFolder.Passed(await SetupFolder.RunAsync("certs", "--edit", "--config", original));
        var lines = File.ReadAllText(original)
            .Replace("dc-a/worker-1", "dc-a/worker-3", StringComparison.Ordinal)
            .Replace("worker-1.crt", named, StringComparison.Ordinal).Split('\n');
        File.WriteAllLines(copy, lines);
        var key = File.ReadAllText(PathOf("worker-1.key"));

        var refused = await SetupFolder.RunAsync("certs", "--renew", "--config", copy);
        File.WriteAllLines(copy, lines.Where(line => !line.Contains("\"tls\"", StringComparison.Ordinal)));
        SetupFolder.Passed(await SetupFolder.RunAsync("certs", "--edit", "--config", copy));

        Assert.Equal(2, refused.Code);
        Assert.Contains(fault, refused.Error, StringComparison.Ordinal);
        Assert.Equal(key, File.ReadAllText(PathOf("worker-1.key")));
        Assert.NotNull(
            NodeCertificates.Of(NodeSettingsReader.Read(copy), TimeProvider.System, NullLogger.Instance));
    }

    private string PathOf(string file) => Path.Combine(_directory, file);
}
