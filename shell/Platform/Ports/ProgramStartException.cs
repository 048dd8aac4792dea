using System.Runtime.InteropServices;

namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>A program could not be started. The message is for the user.</summary>
internal sealed class ProgramStartException(string message, bool isMissing = false) : Exception(message)
{
    /// <summary>The same number on Linux, macOS and Windows.</summary>
    public const int NoSuchFile = 2;

    public static int AccessDenied => OperatingSystem.IsWindows() ? 5 : 13;

    public bool IsMissing => isMissing;

    /// <param name="program">A relative path is that of a job's file, in the temporary folder.</param>
    public static ProgramStartException OfNoExec(string program) => new(
        $"command not executable: {program}: " + (Path.IsPathRooted(program)
            ? "its folder is mounted with noexec"
            : "the worker's temporary folder is mounted with noexec; set TMPDIR to another one"));

    /// <param name="error">The system's number.</param>
    public static ProgramStartException Of(string program, int error)
    {
        var isName = Path.GetFileName(program) == program;
        // A folder in PATH that this user may not enter also gives this error.
        if (isName && error == AccessDenied && !ProgramSearch.ListFiles(program).Any()) error = NoSuchFile;
        var isHere = isName && File.Exists(program);
        var advice = isHere ? $"; write ./{program} for the file in its directory" : "";
        if (error == NoSuchFile) return new($"command not found: {program}{advice}", isMissing: true);
        return new(error == AccessDenied
            ? $"command not executable: {program}"
            : $"command could not be started: {program}: {Marshal.GetPInvokeErrorMessage(error)}");
    }
}
