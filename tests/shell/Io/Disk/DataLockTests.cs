using System.Globalization;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Tests.Shell.Io.Disk;

/// <summary>The lock of a data directory in a process that starts other processes.</summary>
[NeedsLinux]
public sealed class DataLockTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_closed_directory_opens_again_while_a_child_has_a_copy_of_its_lock()
    {
        var first = DataDirectory.Open(_folder);
        var held = DescriptorOf(Path.Combine(_folder, "lock"));
        // Between fork and exec, every child has such a copy. This one keeps it.
        var child = Spawn.Start(["sleep", "60"], [], [held], NativeProcess.SetGroup, out var error);
        Assert.Equal(0, error);
        try
        {
            Assert.Throws<DataDirectoryException>(() => DataDirectory.Open(_folder));
            first.Dispose();

            Assert.Null(Record.Exception(() => DataDirectory.Open(_folder).Dispose()));
        }
        finally
        {
            NativeProcess.Signal(child, NativeProcess.SignalKill);
            NativeProcess.Reap(child, out _);
        }
    }

    private static int DescriptorOf(string path) => int.Parse(
        new DirectoryInfo("/proc/self/fd").EnumerateFiles().Single(link => link.LinkTarget == path).Name,
        CultureInfo.InvariantCulture);
}
