namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>Finds a program as a shell does. .NET would first look beside this program and in the working
/// directory.</summary>
internal static class ProgramSearch
{
    private const UnixFileMode Executable =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    // Those that Windows can start, in its order.
    private static readonly string[] Endings = [".com", ".exe", ".bat", ".cmd"];

    /// <summary>The full path; null if there is none. A name without a folder is looked up in PATH.</summary>
    public static string? Find(string name) => ListFiles(name)
        .Where(path => Path.GetFileName(name) != name || IsExecutable(path))
        .Select(Path.GetFullPath).FirstOrDefault();

    /// <summary>The files that the name can mean, also those that are not executable.</summary>
    public static IEnumerable<string> ListFiles(string name) => Path.GetFileName(name) != name
        ? FilesOf(name).Where(File.Exists)
        : (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(directory => FilesOf(Path.Combine(directory.Trim('"'), name))).Where(File.Exists);

    public static bool IsExecutable(string file) =>
        OperatingSystem.IsWindows() || (File.GetUnixFileMode(file) & Executable) != 0;

    // Beside "tool.cmd", npm puts a script "tool" that only Unix can run.
    private static IEnumerable<string> FilesOf(string path) =>
        !OperatingSystem.IsWindows() || Endings.Contains(Path.GetExtension(path).ToLowerInvariant())
            ? [path]
            : Endings.Select(ending => path + ending);
}
