using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Io.Disk;

/// <summary>An empty file whose time tells a running node when its directory was last backed up.</summary>
internal static class BackupStamp
{
    private const string Name = "backed-up";

    /// <summary>Null, or why the directory cannot be written.</summary>
    public static string? Write(string directory)
    {
        try
        {
            DurableFile.Write(directory, Name, []);
            Os.Files.CopyOwner(directory, Path.Combine(directory, Name));
            return null;
        }
        catch (IOException e)
        {
            return e.Message;
        }
    }

    /// <summary>Without a backup, the age counts from when the directory was made.</summary>
    public static TimeSpan GetAge(string directory)
    {
        var stamps = new[] { Name, WalFiles.Layout }.Select(name => Path.Combine(directory, name));
        return DateTime.UtcNow - stamps.Max(File.GetLastWriteTimeUtc);
    }
}
