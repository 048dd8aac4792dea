using System.Text;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Node.Cluster;

/// <summary>Where a cluster's nodes keep their data: a directory of the user's, or one that ends with the
/// cluster.</summary>
internal sealed class ClusterDirectory : IDisposable
{
    private const string Prefix = "hyperscale-embedded-";
    private const string Mark = "cluster";

    // Null for a directory of the user's.
    private readonly HeldFolder? _held;

    private ClusterDirectory(string path, bool isTemporary) =>
        (Path, _held) = (path, isTemporary ? new HeldFolder(path, Prefix) : null);

    public string Path { get; }

    private static string OtherFolder =>
        $"set {(OperatingSystem.IsWindows() ? "TMP" : "TMPDIR")} to another folder";

    /// <summary>Takes the directory at <paramref name="path"/>, or makes a temporary one for null.</summary>
    /// <exception cref="DataDirectoryException">There can be no such directory.</exception>
    public static ClusterDirectory Open(string? path)
    {
        try
        {
            return path is null
                ? new ClusterDirectory(Directory.CreateTempSubdirectory(Prefix).FullName, isTemporary: true)
                : new ClusterDirectory(System.IO.Path.GetFullPath(path), isTemporary: false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Refusal(path, e);
        }
    }

    /// <summary>Makes the cluster's disks the first time: from then on a node that finds its own empty has
    /// lost it.</summary>
    /// <param name="shape">How many nodes with disks the cluster has, in words; it is the same every
    /// time.</param>
    /// <param name="initNodes">Makes the nodes' disks, but for those that are made.</param>
    /// <exception cref="DataDirectoryException">The directory cannot be used, or is another cluster's.
    /// </exception>
    public void InitOnce(string shape, Action initNodes)
    {
        var mark = System.IO.Path.Combine(Path, Mark);
        try
        {
            if (File.Exists(mark))
            {
                var found = File.ReadAllText(mark).TrimEnd();
                if (found == shape) return;
                throw new DataDirectoryException(
                    $"the data directory {Path} belongs to a cluster of {found}, not of {shape}; start a "
                    + "cluster of the same size or use another directory");
            }

            initNodes();
            if (_held is null) DurableFile.Write(Path, Mark, Encoding.UTF8.GetBytes($"{shape}\n"));
        }
        catch (Exception e) when (e is UnauthorizedAccessException or DirectoryNotFoundException)
        {
            throw Refusal(_held is null ? Path : null, e);
        }
        catch (DiskFailureException e) when (DiskFailureException.IsFull(e.ErrorNumber))
        {
            throw DescribeFull();
        }
    }

    public DataDirectoryException DescribeFull() => new(_held is null
        ? $"the disk of the data directory {Path} is full; free some space on it"
        : $"the temporary folder {System.IO.Path.GetTempPath()} is full; free some space on its disk, or "
            + OtherFolder);

    public void Dispose() => _held?.Delete();

    /// <param name="path">Null for the temporary folder.</param>
    private static DataDirectoryException Refusal(string? path, Exception cause)
    {
        var place = path is null
            ? $"the temporary folder {System.IO.Path.GetTempPath()}"
            : $"the data directory {path}";
        var advice = path is null ? OtherFolder : "choose a directory that this user may write to";
        return new($"{place} cannot be used: {cause.Message.TrimEnd('.')}; {advice}");
    }
}
