using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Portable;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform;

/// <summary>The operating system behind its ports: Linux's own calls, or else only those of .NET.</summary>
/// <remarks>The fields are static and read-only, so the JIT calls their targets directly.</remarks>
internal static class Os
{
    [SupportedOSPlatformGuard("linux")]
    public static readonly bool IsNative = OperatingSystem.IsLinux() && !PlatformSetting.IsPortable;

    public static readonly IFiles Files = IsNative ? new NativeDisk() : new PortableFiles();
    public static readonly ISockets Sockets = IsNative ? new NativeSocket() : new PortableSockets();
    public static readonly IOwnProcess Process = IsNative ? new OwnProcess() : new PortableProcess();
    public static readonly IChildren Children = IsNative ? new NativeChildren() : new PortableChildren();

    /// <summary>Null where only <c>SslStream</c> does TLS.</summary>
    public static readonly ITls? Tls = IsNative ? new OpenSsl() : null;

    /// <summary>Its timestamps are nanoseconds, and all processes of the machine read the same ones. Native
    /// ones go on while the machine sleeps.</summary>
    public static readonly TimeProvider Clock = IsNative ? new BootClock() : new StopwatchClock();
}
