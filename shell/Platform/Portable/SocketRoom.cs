using System.Net.Sockets;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>Keeps some descriptors for what the runtime opens while the load runs, such as a library.
/// </summary>
/// <remarks>.NET does not tell the limit. So spare sockets hold the room until the system refuses one, and
/// from then on there are never more connections than at that moment.</remarks>
internal sealed class SocketRoom
{
    private const int Reserve = 32;

    private readonly Lock _lock = new();
    private readonly List<Socket> _spares = [];
    private int _open;
    private int _openMax = int.MaxValue;

    /// <summary>Null if this process may open no more.</summary>
    /// <exception cref="SocketException">The system has another reason.</exception>
    public Socket? TryOpen(AddressFamily family)
    {
        lock (_lock)
        {
            if (_open >= _openMax) return null;
            try
            {
                while (_openMax == int.MaxValue && _spares.Count < Reserve) _spares.Add(New(family));
                var socket = New(family);
                _open++;
                return socket;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.TooManyOpenSockets)
            {
                if (_spares.Count == Reserve) _openMax = _open;
                foreach (var spare in _spares) spare.Dispose();
                _spares.Clear();
                return null;
            }
        }
    }

    public void OnClosed()
    {
        lock (_lock) _open--;
    }

    private static Socket New(AddressFamily family) => new(family, SocketType.Stream, ProtocolType.Tcp);
}
