using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Io.Journals;

/// <summary>Opens the file of a journal for one more process.</summary>
/// <remarks>A restart appends, because the process before it is the one that a bug report needs.</remarks>
internal static class JournalFile
{
    private const UnixFileMode Others = UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    /// <summary>The file, locked and positioned after its last whole entry; null if the disk is full. A file
    /// that is damaged or more than half full is renamed first.</summary>
    /// <exception cref="ConfigException">The file cannot be used.</exception>
    public static FileStream? Open(string path, long bytesMax)
    {
        try
        {
            return OpenOrRename(path, bytesMax) ?? OpenOrRename(path, bytesMax);
        }
        catch (IOException e) when (DiskFailureException.IsFull(e.HResult))
        {
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ConfigException($"--journal: cannot use '{path}': {e.Message}");
        }
    }

    private static FileStream? OpenOrRename(string path, long bytesMax)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            BufferSize = 0,
        };
        if (OperatingSystem.IsLinux())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var file = new FileStream(path, options);
        var isUsed = false;
        try
        {
            if (EndOf(file, bytesMax) is not { } end)
            {
                File.Move(path, $"{path}.old", overwrite: true);
                return null;
            }

            file.SetLength(end);
            file.Position = end;
            isUsed = true;
            return file;
        }
        finally
        {
            if (!isUsed) file.Dispose();
        }
    }

    /// <summary>Where the next entry belongs; null if a new file is needed.</summary>
    private static long? EndOf(FileStream file, long bytesMax)
    {
        if (!file.CanSeek) throw new IOException("it is not a regular file");
        // Keeps a second node out, but not a replay.
        if (OperatingSystem.IsLinux()) file.Lock(0, long.MaxValue);
        var buffered = new BufferedStream(file, 1024 * 1024);
        var frames = new JournalFrames(file.Length, buffer => buffered.ReadExactly(buffer.Span));
        var verdict = frames.Next(out _);
        if (verdict == JournalVerdict.Foreign)
            throw new IOException("it is not a journal; name a new file");
        if (OperatingSystem.IsLinux() && (File.GetUnixFileMode(file.SafeFileHandle) & Others) != 0)
            throw new IOException("it is open to every user, and jobs can contain secrets; name a new file");
        if (file.Length > bytesMax / 2) return null;
        while (verdict == JournalVerdict.Whole) verdict = frames.Next(out _);
        return verdict == JournalVerdict.Damaged ? null : frames.Position;
    }
}
