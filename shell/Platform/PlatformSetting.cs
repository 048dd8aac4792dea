namespace Hyperscale.Det.Shell.Platform;

/// <summary>The variable that makes the program run on Linux as it does on Windows and macOS.</summary>
/// <remarks>It is in the environment, so that the load processes inherit it.</remarks>
internal static class PlatformSetting
{
    public const string Variable = "HYPERSCALE_PLATFORM";
    public const string Portable = "portable";
    public const string Native = "native";

    public static bool IsPortable => Value == Portable;

    /// <summary>What is wrong with the variable; null if nothing is.</summary>
    public static string? Fault => Value switch
    {
        "" or Portable => null,
        Native => OperatingSystem.IsLinux() ? null : $"{Variable}={Native} needs Linux; remove this variable",
        var other => $"{Variable} is '{other}'; use {Native} or {Portable}",
    };

    private static string Value =>
        Environment.GetEnvironmentVariable(Variable)?.Trim().ToLowerInvariant() ?? "";
}
