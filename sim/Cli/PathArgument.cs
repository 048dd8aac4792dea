namespace Hyperscale.Det.Sim.Cli;

/// <summary>Writes a path into a command that the user can paste.</summary>
internal static class PathArgument
{
    public static string Of(string path) => Of(path, OperatingSystem.IsWindows());

    internal static string Of(string path, bool isWindows)
    {
        // The simulator would take these for an option, or for a file of arguments.
        if (path is ['-' or '@', ..]) path = $"./{path}";
        var plain = isWindows ? @"._-/:\" : "._-/:";
        if (path.All(letter => char.IsAsciiLetterOrDigit(letter) || plain.Contains(letter))) return path;
        // Only double quotes work in both cmd and PowerShell. No path on Windows contains one.
        return isWindows ? $"\"{path}\"" : $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }
}
