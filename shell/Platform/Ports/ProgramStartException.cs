using System.Runtime.InteropServices;

namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>A program could not be started. The message is for the user.</summary>
internal sealed class ProgramStartException(string message, bool isMissing = false) : Exception(message)
{
    /// <summary>The same number on Linux, macOS and Windows.</summary>
    public const int NoSuchFile = 2;

    public bool IsMissing => isMissing;

    /// <param name="error">The system's number.</param>
    public static ProgramStartException Of(string program, int error)
    {
        if (error == NoSuchFile) return new($"command not found: {program}", isMissing: true);
        var denied = OperatingSystem.IsWindows() ? 5 : 13;
        return new(error == denied
            ? $"command not executable: {program}"
            : $"command could not be started: {program}: {Marshal.GetPInvokeErrorMessage(error)}");
    }
}
