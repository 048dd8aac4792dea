using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>Lets in only the sockets of this process. That is enough for the nodes of <c>run</c> and
/// <c>dev</c>, and needs no help from the system.</summary>
internal sealed class ProcessGuard : IPortGuard
{
    private readonly ConditionalWeakTable<Socket, Ends> _sockets = [];

    public bool ChecksDatagrams => false;

    public void Add(Socket socket)
    {
        var remote = socket.Connected ? IPortGuard.Unmap(socket.RemoteEndPoint!) : null;
        _sockets.AddOrUpdate(socket, new Ends(IPortGuard.Unmap(socket.LocalEndPoint!), remote));
    }

    public bool IsOwnClient(IPEndPoint from, IPEndPoint to) =>
        IsOpen(new Ends(IPortGuard.Unmap(from), IPortGuard.Unmap(to)));

    public bool IsOwnListener(IPEndPoint address) => IsOpen(new Ends(IPortGuard.Unmap(address), null));

    public bool IsOwnDatagram(IPEndPoint from, IPEndPoint to) => false;

    private bool IsOpen(Ends ends) =>
        _sockets.Any(socket => socket.Value == ends && !socket.Key.SafeHandle.IsClosed);

    /// <param name="Remote">Null for a listener.</param>
    private sealed record Ends(IPEndPoint Local, IPEndPoint? Remote);
}
