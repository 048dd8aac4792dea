using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Io.Disk;

/// <summary>A temporary folder with a lock. If its process is killed, the next one deletes it.</summary>
internal sealed class HeldFolder
{
    private const string LockFile = "lock";

    // A folder of another process may not be locked yet.
    private static readonly TimeSpan YouthMax = TimeSpan.FromSeconds(10);

    private readonly string _path;
    private int? _lock;

    /// <param name="path">Of a folder that this process has just made.</param>
    /// <param name="prefix">Begins the names of all folders of its kind.</param>
    public HeldFolder(string path, string prefix)
    {
        (_path, _lock) = (path, Os.Files.TryLock(Path.Combine(path, LockFile)));
        DeleteLeft(path, prefix);
    }

    /// <summary>Deletes the folders of killed processes that are beside this path.</summary>
    public static void DeleteLeft(string path, string prefix)
    {
        var readable = new EnumerationOptions { AttributesToSkip = FileAttributes.ReparsePoint };
        try
        {
            var parent = Path.GetDirectoryName(path)!;
            foreach (var left in Directory.GetDirectories(parent, $"{prefix}*", readable))
                if (left != path) DeleteIfLeft(left);
        }
        // The temporary folder is gone or cannot be listed, so nothing can be found in it.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
        }
    }

    public void Delete()
    {
        // Windows deletes no open file.
        if (_lock is { } held) Os.Files.Unlock(held, _path);
        _lock = null;
        TemporaryFolder.Delete(_path);
    }

    // Its process was killed if nobody holds the lock. Without a lock, it is not ours.
    private static void DeleteIfLeft(string folder)
    {
        var lockPath = Path.Combine(folder, LockFile);
        if (!File.Exists(lockPath) || DateTime.UtcNow - File.GetLastWriteTimeUtc(lockPath) < YouthMax) return;
        try
        {
            if (Os.Files.TryLock(lockPath) is not { } held) return;
            Os.Files.Unlock(held, lockPath);
            TemporaryFolder.Delete(folder);
        }
        // Another user's, or another process deletes it too.
        catch (DiskFailureException)
        {
        }
    }
}
