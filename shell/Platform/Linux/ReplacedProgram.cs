using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>Gives a workload the release of its worker, also after an upgrade has replaced the native file.
/// Another release may not understand the worker's orders.</summary>
/// <remarks>Linux keeps a file while a process runs it, and shows it in <c>/proc</c>.</remarks>
[SupportedOSPlatform("linux")]
internal static partial class ReplacedProgram
{
    private const string Own = "/proc/self/exe";

    /// <summary>Where a worker finds the program that was at this path when it started.</summary>
    public static string PathOf(string path) => WasAt(Own, path) ? Own : path;

    /// <summary>Workers of 0.1.0 start the new file. It then goes on as their program, and this does not
    /// return. Later workers cannot rely on that, because they may hide their process from it.</summary>
    public static void FollowParent(string argument)
    {
        var (parents, path) = ($"/proc/{ParentId()}/exe", new FileInfo(Own).LinkTarget);
        if (WasAt(parents, path) && Execute(parents, [path, argument, null]) != 0)
            throw NativeProcess.Failure("execv", Marshal.GetLastPInvokeError());
    }

    private static bool WasAt(string link, string? path) =>
        !RuntimeFeature.IsDynamicCodeSupported && new FileInfo(link).LinkTarget == $"{path} (deleted)";

    [LibraryImport("libc", EntryPoint = "getppid")]
    private static partial int ParentId();

    [LibraryImport(
        "libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string program, string?[] arguments);
}
