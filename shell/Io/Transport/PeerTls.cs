using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>TLS between nodes: both ends show a certificate of an authority that the other one
/// trusts.</summary>
/// <remarks>Whom a certificate is for is judged after the hello, which says who the peer is.
/// The address does not matter. TLS does not protect UDP, and a forged datagram could make a node look dead.
/// So with TLS, datagrams travel on the TCP connections, and the UDP port is closed. The price: a probe waits
/// behind queued messages, so a very busy connection can look slow.</remarks>
internal sealed class PeerTls(NodeCertificates certificates)
{
    public const string OnlyPeer = "the peer uses TLS and this node does not; " + Mend;

    private const string OnlyHere = "this node uses TLS and the peer does not; " + Mend;
    private const string Mend = "all nodes of a cluster need \"tls\" in their file, or none";

    // An alert that ends the handshake: a peer without TLS knows by it what this node speaks.
    private static readonly byte[] Alert = [0x15, 3, 3, 0, 2, 2, 40];

    /// <summary>Whether the first bytes of a connection are of TLS. No frame of a hello begins like
    /// this: its length would be too large.</summary>
    public static bool Begins(ReadOnlySpan<byte> bytes) => bytes is [>= 0x14 and <= 0x17, 3, > 0, ..];

    /// <summary>Protects a connection that this node opened; null, or why that cannot be.</summary>
    public Task<string?> DialAsync(PeerConnection connection, CancellationToken cancellation) =>
        ProtectAsync(connection, (tls, current, judge) =>
        {
            return tls.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    // Addresses of nodes may change; their names count.
                    TargetHost = "",
                    ClientCertificateContext = current.Context,
                    CertificateChainPolicy = current.PeerPolicy(),
                    RemoteCertificateValidationCallback = judge,
                    EnabledSslProtocols = SslProtocols.Tls13,
                    AllowTlsResume = false,
                },
                cancellation);
        });

    /// <summary>Protects a connection that a peer opened; null, or why that cannot be.</summary>
    public async Task<string?> AcceptAsync(PeerConnection connection, CancellationToken cancellation)
    {
        var fault = await ProtectAsync(connection, (tls, current, judge) =>
        {
            return tls.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificateContext = current.Context,
                    ClientCertificateRequired = true,
                    CertificateChainPolicy = current.PeerPolicy(),
                    RemoteCertificateValidationCallback = judge,
                    EnabledSslProtocols = SslProtocols.Tls13,
                    AllowTlsResume = false,
                },
                cancellation);
        });
        if (fault == OnlyHere) await connection.TryAnswerAsync(Alert, cancellation);
        return fault;
    }

    /// <inheritdoc cref="LoadedCertificate.EndOf"/>
    public DateTimeOffset? EndOf(PeerConnection connection) =>
        certificates.Current.EndOf(connection.Certificate);

    /// <summary>Why the peer's certificate does not fit its hello; null when it does.</summary>
    public static string? Refusal(PeerConnection connection, Hello peer)
    {
        var needed = CertificateNames.Of(peer.ClusterId, peer.Role, peer.Node);
        var names = connection.Certificate is { } shown ? CertificateNames.NodesOf(shown) : [];
        return names.Contains(needed)
            ? null
            : $"its certificate is for {CertificateNames.List(names)}, not for {needed}";
    }

    private async Task<string?> ProtectAsync(
        PeerConnection connection,
        Func<SslStream, LoadedCertificate, RemoteCertificateValidationCallback, Task> authenticate)
    {
        var current = certificates.Current;
        string? fault = null;
        var beginning = new BeginningStream(connection.Socket);
        var tls = new SslStream(beginning);
        connection.Protect(tls);
        try
        {
            await authenticate(tls, current, (_, certificate, chain, errors) =>
            {
                fault = CertificateFaults.Of(certificate, chain, errors, host: null)
                    ?? current.Overreach(certificate, chain);
                if (fault is not null && certificate is X509Certificate2 found)
                    fault += $" (it is for {CertificateNames.List(CertificateNames.NodesOf(found))})";
                return fault is null;
            });
            return null;
        }
        // Whatever a stranger sends, it ends only this connection.
        catch (Exception e) when (e is not (OperationCanceledException or ObjectDisposedException))
        {
            if (fault is not null) return fault;
            if (beginning.IsClearText) return OnlyHere;
            return e is IOException
                ? "the peer closed the connection in the TLS handshake"
                : $"no TLS with the peer: {e.GetBaseException().Message}";
        }
    }

    /// <summary>A socket's bytes below TLS, which knows whether the peer's first ones are of TLS.</summary>
    private sealed class BeginningStream(Socket socket) : NetworkStream(socket, ownsSocket: false)
    {
        private bool _hasBegun;

        public bool IsClearText { get; private set; }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken) =>
            // An empty buffer only waits for bytes.
            _hasBegun || buffer.IsEmpty
                ? base.ReadAsync(buffer, cancellationToken)
                : BeginAsync(buffer, cancellationToken);

        private async ValueTask<int> BeginAsync(Memory<byte> buffer, CancellationToken cancellation)
        {
            var read = await base.ReadAsync(buffer, cancellation);
            _hasBegun = true;
            IsClearText = read > 0 && !Begins(buffer.Span[..read]);
            // Otherwise TLS could wait for more of what it takes for a long record.
            return IsClearText ? throw new IOException(OnlyHere) : read;
        }
    }
}
