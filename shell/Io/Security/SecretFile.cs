using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>Writes certificates and keys. Readers see the old file or the whole new one.</summary>
internal static class SecretFile
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <param name="isSecret">Whether only the owner may read the file.</param>
    /// <exception cref="IOException">The file exists and may not be replaced, or cannot be
    /// written.</exception>
    public static void Write(string path, string text, bool isSecret, bool mayReplace)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var draft = $"{path}.{Guid.NewGuid():N}";
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode =
                isSecret ? Owner : Owner | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        try
        {
            using (var writer = new StreamWriter(draft, options)) writer.Write($"{text}\n");
            Os.Files.KeepOwner(draft, path);
            File.Move(draft, path, mayReplace);
        }
        finally
        {
            File.Delete(draft);
        }
    }
}
