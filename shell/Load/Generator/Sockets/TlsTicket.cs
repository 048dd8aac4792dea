using System.Runtime.InteropServices;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>The session of a link's last connection, for its next one. No other link gets it, so no user
/// resumes the session of another.</summary>
internal sealed class TlsTicket : IDisposable
{
    private SafeHandle? _session;

    /// <summary>When the chain expires that was checked for the session. A resumed handshake shows no
    /// certificate.</summary>
    public DateTimeOffset TrustedUntil { get; private set; }

    public void Keep(SafeHandle? session, DateTimeOffset trustedUntil)
    {
        _session?.Dispose();
        (_session, TrustedUntil) = (session, trustedUntil);
    }

    /// <summary>Gives the session away, so that a handshake that fails with it is not tried again.</summary>
    public SafeHandle? Take()
    {
        var session = _session;
        _session = null;
        return session;
    }

    public void Dispose() => Take()?.Dispose();
}
