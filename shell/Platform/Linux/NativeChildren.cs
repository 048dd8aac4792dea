using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;
using Microsoft.Win32.SafeHandles;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>Starts processes on Linux.</summary>
[SupportedOSPlatform("linux")]
internal sealed class NativeChildren : IChildren
{
    private static readonly ToolPaths Pipes = new("/proc/self/fd/3", "/proc/self/fd/2");

    public IWorkloadChild StartWorkload(IReadOnlyList<string> command, IReadOnlyList<string> environment) =>
        new NativeWorkloadChild(command, environment);

    public ICommandTree NewCommandTree() => new NativeCommandTree();

    public ToolPaths NewToolPaths() => Pipes;

    /// <summary>The stream closes the descriptor.</summary>
    public static FileStream StreamOf(int descriptor, FileAccess access) =>
        new(new SafeFileHandle(descriptor, true), access, 0);
}
