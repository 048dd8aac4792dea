using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Portable;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Tests.Shell.Platform;

/// <summary>Both implementations of the ports, for tests of what they share.</summary>
internal static class Platforms
{
    public static TheoryData<string> Names =>
        Os.IsNative ? [PlatformSetting.Native, PlatformSetting.Portable] : [PlatformSetting.Portable];

    public static ISockets SocketsOf(string name) =>
        name == PlatformSetting.Native ? Os.Sockets : new PortableSockets();

    public static IChildren ChildrenOf(string name) =>
        name == PlatformSetting.Native ? Os.Children : new PortableChildren();

    public static IFiles FilesOf(string name) =>
        name == PlatformSetting.Native ? Os.Files : new PortableFiles();
}
