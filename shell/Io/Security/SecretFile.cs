using System.Text;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>Changes files with certificates, keys and tokens. Readers see the old file or the whole new one.
/// Each change is on disk when its call returns, so a power loss cannot take it back.</summary>
internal static class SecretFile
{
    private const int AccessDenied = 13;
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Public = Owner | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <param name="isSecret">Whether only the owner may read the file.</param>
    /// <exception cref="IOException">The file exists and may not be replaced, or cannot be
    /// written.</exception>
    public static void Write(string path, string text, bool isSecret, bool mayReplace)
    {
        MakeFolder(GetFolder(path));
        Write(path, $"{text}\n", isSecret ? Owner : Public, keepsMode: false, mayReplace);
    }

    /// <summary>Writes a file whose permissions its user may have chosen, and keeps them.</summary>
    /// <exception cref="IOException"/>
    public static void Rewrite(string path, string text) =>
        Write(path, text, Public, keepsMode: File.Exists(path), mayReplace: true);

    /// <summary>Makes a folder and those above it, unless they exist.</summary>
    public static void MakeFolder(string folder)
    {
        if (Directory.Exists(folder)) return;
        MakeFolder(GetFolder(folder));
        Directory.CreateDirectory(folder);
        SyncFolderOf(folder);
    }

    /// <summary>Moves a file over another, or a folder to a free name.</summary>
    public static void Move(string from, string to)
    {
        Os.Files.Rename(from, to);
        SyncFolderOf(to);
    }

    /// <summary>Deletes a file, or a folder with all that it has, if it exists.</summary>
    public static void Delete(string path)
    {
        if (Directory.Exists(path)) Directory.Delete(path, recursive: true);
        else if (File.Exists(path)) File.Delete(path);
        else return;
        SyncFolderOf(path);
    }

    private static void Write(string path, string text, UnixFileMode mode, bool keepsMode, bool mayReplace)
    {
        var draft = $"{path}.{Guid.NewGuid():N}";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = mode;
        try
        {
            new FileStream(draft, options).Dispose();
            Fill(draft, text, keepsMode ? path : null);
            Os.Files.KeepOwner(draft, path);
            File.Move(draft, path, mayReplace);
            SyncFolderOf(path);
        }
        finally
        {
            if (File.Exists(draft)) File.Delete(draft);
        }
    }

    /// <param name="like">The file whose permissions it gets; null to keep its own.</param>
    private static void Fill(string draft, string text, string? like)
    {
        var file = Os.Files.OpenFile(draft);
        try
        {
            if (like is not null && !OperatingSystem.IsWindows())
                File.SetUnixFileMode(draft, File.GetUnixFileMode(like));
            Os.Files.Write(file, draft, 0, Encoding.UTF8.GetBytes(text));
            Os.Files.Sync(file, draft);
        }
        finally
        {
            Os.Files.Close(file, draft);
        }
    }

    private static void SyncFolderOf(string path)
    {
        try
        {
            Os.Files.SyncNames(GetFolder(path));
        }
        // A folder that others only drop files into cannot be opened, and the file is in place already.
        catch (DiskFailureException e) when (e.ErrorNumber == AccessDenied)
        {
        }
    }

    private static string GetFolder(string path) =>
        Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))!;
}
