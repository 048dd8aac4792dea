using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Io.Disk;

/// <summary>A small file that is there whole or not at all.</summary>
internal static class DurableFile
{
    /// <exception cref="DiskFailureException">The disk failed; what is there is the old file or the
    /// new.</exception>
    public static void Write(string directory, string name, ReadOnlySpan<byte> bytes)
    {
        var path = Path.Combine(directory, name);
        var temporary = $"{path}.tmp";
        var file = Os.Files.CreateFile(temporary);
        try
        {
            Os.Files.Write(file, temporary, 0, bytes);
            Os.Files.SyncData(file, temporary);
        }
        finally
        {
            Os.Files.Close(file, temporary);
        }

        Os.Files.Rename(temporary, path);
        Os.Files.SyncNames(directory);
    }
}
