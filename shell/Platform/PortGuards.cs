using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Portable;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform;

/// <summary>The guard that this system allows. It is apart from <see cref="Os"/>, because a load generator
/// should not wait for the choice.</summary>
internal static class PortGuards
{
    public static IPortGuard OfSystem { get; } =
        OperatingSystem.IsLinux() && SocketOwners.IsAvailable ? new UserGuard() : new ProcessGuard();

    /// <summary>Whether other processes of the same user get in.</summary>
    public static bool KnowUsers => OfSystem is not ProcessGuard;
}
