using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Hyperscale.Det.Tests.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Connections;

/// <summary>Loses segments on their way to a socket of this process, as a network does.</summary>
internal static class Loss
{
    /// <summary>A TCP header with all options, and no data.</summary>
    public const int BareSegmentBytes = 60;

    /// <summary>The socket of a load that runs in this process.</summary>
    public static Socket SocketAt(IPEndPoint local)
    {
        var link = LinkTo(LineOf(local))!;
        return new Socket(new SafeSocketHandle(nint.Parse(Path.GetFileName(link), null), ownsHandle: false));
    }

    /// <summary>Until a socket has sent bytes that are not acknowledged.</summary>
    public static Task UntilSentAsync(IPEndPoint local) => Attempts.UntilAsync(
        () => !LineOf(local)[4].StartsWith("00000000:", StringComparison.Ordinal), "bytes on their way");

    public static void DropOver(Socket socket, int segmentBytes)
    {
        // For SO_ATTACH_FILTER: load the length; if it is greater, keep nothing; else keep all.
        int[] code = [0x80, 0, 0x0100_0025, segmentBytes, 6, 0, 6, -1];
        var pinned = GC.AllocateArray<int>(code.Length, pinned: true);
        code.CopyTo(pinned, 0);
        long[] filter = [code.Length / 2, Marshal.UnsafeAddrOfPinnedArrayElement(pinned, 0)];
        try
        {
            socket.SetRawSocketOption(1, 26, MemoryMarshal.AsBytes(filter.AsSpan()));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AccessDenied)
        {
            Assert.Skip("this kernel lets only root filter a TCP socket");
        }

        GC.KeepAlive(pinned);
    }

    private static string? LinkTo(string[] line) => Directory.EnumerateFileSystemEntries("/proc/self/fd")
        .FirstOrDefault(path => new FileInfo(path).LinkTarget == $"socket:[{line[9]}]");

    // Of a connection that is established. One of another process can have the same local port.
    private static string[] LineOf(IPEndPoint local) => File.ReadLines("/proc/self/net/tcp")
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .First(words => words[1] == $"0100007F:{local.Port:X4}" && words[3] == "01"
            && LinkTo(words) is not null);
}
