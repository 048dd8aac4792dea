using System.Runtime.Versioning;
using Hyperscale.Det.Tests.Shell.Node.Cluster;
using Hyperscale.Det.Tests.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Io.Disk;

/// <summary>Only its owner can read a node's data.</summary>
[SupportedOSPlatform("linux")]
[NeedsLinux]
public sealed class PrivateDataTests : IDisposable
{
    private const UnixFileMode Open = (UnixFileMode)0b111_101_101;
    private const UnixFileMode NotOwner = (UnixFileMode)0b000_111_111;

    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    private string Gate => Path.Combine(_folder, "gate-1");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task New_data_is_private_and_a_start_closes_older_data()
    {
        await RunAsync();
        Assert.Empty(Readable());

        Directory.CreateDirectory(Path.Combine(Gate, "damaged-1"));
        File.Create(Path.Combine(Gate, "damaged-1", "identity")).Dispose();
        foreach (var entry in Entries()) File.SetUnixFileMode(entry, Open);
        await RunAsync();
        Assert.Empty(Readable());
    }

    [Fact]
    public async Task Other_files_in_the_directory_keep_their_mode()
    {
        var other = Path.Combine(Directory.CreateDirectory(Gate).FullName, "notes.txt");
        File.Create(other).Dispose();
        foreach (var entry in Entries()) File.SetUnixFileMode(entry, Open);

        await RunAsync();

        Assert.Equal([other, Gate], Readable());
    }

    private async Task RunAsync()
    {
        await using var cluster = await TestCluster.StartAsync(
            TestCluster.Small with { Gates = 1, Datacenters = 1, Workers = 1, DataDirectory = _folder });
        await cluster.EndOf(await cluster.SubmitAsync(TestCluster.Job(1, Attempts.Exec("true"))));
    }

    private List<string> Entries() =>
        [.. Directory.GetFileSystemEntries(Gate, "*", SearchOption.AllDirectories), Gate];

    private List<string> Readable() =>
        Entries().FindAll(entry => (File.GetUnixFileMode(entry) & NotOwner) != 0);
}
