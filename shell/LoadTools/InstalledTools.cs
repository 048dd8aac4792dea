using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Shell.LoadTools;

/// <summary>Looks for load tools where a worker would find them.</summary>
internal static class InstalledTools
{
    private const UnixFileMode Executable =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>The path of the tool's program; null if it is not in PATH.</summary>
    public static string? Find(LoadTool tool) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(directory => Path.Combine(directory, ToolRules.Of(tool).Name))
            .FirstOrDefault(path => File.Exists(path)
                && !OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & Executable) != 0);
}
