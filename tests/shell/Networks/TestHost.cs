using System.ComponentModel;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Hyperscale.Det.Tests.Shell.Cli;
using Microsoft.Win32.SafeHandles;

namespace Hyperscale.Det.Tests.Shell.Networks;

/// <summary>A host of a <see cref="TestNetwork"/>.</summary>
/// <param name="subnet">The first three numbers of its address.</param>
internal sealed class TestHost(string name, string subnet)
{
    private const int NetworkNamespace = 0x4000_0000;

    public string Namespace => name;

    public string Subnet => subnet;

    /// <summary>The last number of its address. The router has 1.</summary>
    public int Number { get; set; } = 1;

    public string Address => $"{subnet}.{Number}";

    /// <summary>Starts the program on this host.</summary>
    /// <param name="variables">Each as NAME=VALUE.</param>
    /// <param name="program">Another build; null for this one.</param>
    public CliProcess Start(IEnumerable<string> variables, string[] arguments, string? program = null)
    {
        string[] starter = ["netns", "exec", name, "env", .. variables];
        return program is null
            ? CliProcess.StartBy(["ip", .. starter], arguments)
            : CliProcess.StartBuild("ip", [.. starter, program, .. arguments]);
    }

    /// <summary>A TCP socket of this host, for the test's own process.</summary>
    public Socket OpenSocket()
    {
        const int ipv4 = 2, stream = 1, closeOnExec = 0x8_0000;
        using var here = File.OpenHandle("/proc/thread-self/ns/net");
        using var there = File.OpenHandle($"/run/netns/{name}");
        // A socket stays where it was made. So would a new thread: do nothing else there.
        if (Enter(there, NetworkNamespace) != 0) throw new Win32Exception();
        var socket = MakeSocket(ipv4, stream | closeOnExec, 0);
        if (Enter(here, NetworkNamespace) != 0 || socket < 0) throw new Win32Exception();
        return new Socket(new SafeSocketHandle(socket, ownsHandle: true));
    }

    [DllImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static extern int Enter(SafeFileHandle handle, int kind);

    [DllImport("libc", EntryPoint = "socket")]
    private static extern int MakeSocket(int family, int type, int protocol);
}
