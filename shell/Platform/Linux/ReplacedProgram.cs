using System.Runtime.CompilerServices;
using System.Runtime.Versioning;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>Gives a workload the release of its worker, also after an upgrade has replaced the native file.
/// Another release may not understand the worker's orders.</summary>
/// <remarks>Linux keeps a file while a process runs it, and shows it in <c>/proc</c>.</remarks>
[SupportedOSPlatform("linux")]
internal static class ReplacedProgram
{
    private const string Own = "/proc/self/exe";

    /// <summary>Where a worker finds the program that was at this path when it started.</summary>
    public static string PathOf(string path) => WasAt(Own, path) ? Own : path;

    private static bool WasAt(string link, string? path) =>
        !RuntimeFeature.IsDynamicCodeSupported && new FileInfo(link).LinkTarget == $"{path} (deleted)";
}
