using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform;

/// <summary>The operating system behind its ports.</summary>
/// <remarks>The fields are static and read-only, so the compiler calls their targets directly.</remarks>
internal static class Os
{
    public static readonly IFiles Files = new NativeDisk();
    public static readonly ISockets Sockets = new NativeSocket();
    public static readonly ITls Tls = new OpenSsl();
    public static readonly IOwnProcess Process = new OwnProcess();

    /// <summary>Its timestamps are nanoseconds. They go on while the machine sleeps, and all processes of the
    /// machine read the same ones.</summary>
    public static readonly TimeProvider Clock = new BootClock();
}
