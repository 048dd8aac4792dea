using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>The versions of HTTP that a TLS handshake offers (ALPN).</summary>
internal enum HttpOffer : byte { Http1, Http2, Both }

/// <summary>Which servers are trusted, and how this side identifies itself.</summary>
internal sealed class TlsSettings
{
    /// <summary>Loads nothing before <see cref="Load"/> or its first connection: plain HTTP must work on a
    /// machine without a TLS library.</summary>
    public static readonly TlsSettings Default = new();

    private readonly TlsTrust _trust;
    private readonly SslStreamCertificateContext? _own;
    private readonly bool _isUnchecked;

    // Null where SslStream does the work.
    private readonly Lazy<ITlsContext?> _context;

    /// <param name="tls">Names files.</param>
    /// <param name="pathOf">Where a file is.</param>
    /// <param name="isDirect">False uses <see cref="SslStream"/>, like a machine without OpenSSL 3.</param>
    /// <param name="clock">For the expiry of certificates; null is the system's.</param>
    /// <exception cref="System.Security.Cryptography.CryptographicException">A file is not valid
    /// PEM.</exception>
    public TlsSettings(
        TlsSpec tls, Func<string, string> pathOf, bool isDirect = true, TimeProvider? clock = null)
    {
        _isUnchecked = tls.IsUnchecked;
        var authorities = tls.Authority is { } authority ? CertificatesIn(pathOf(authority)) : null;
        _trust = new TlsTrust(authorities, clock ?? TimeProvider.System);
        string? keyPath = null;
        if (tls.Certificate is { } file)
        {
            // A file can have the certificates between the own one and the authority's.
            var chain = CertificatesIn(pathOf(file));
            var own = X509Certificate2.CreateFromPemFile(pathOf(file), keyPath = pathOf(tls.Key!));
            _own = SslStreamCertificateContext.Create(WindowsTls.WithUsableKey(own), chain, offline: true);
        }

        _context = new Lazy<ITlsContext?>(() => NewContext(isDirect, keyPath));
        Load();
    }

    private TlsSettings()
    {
        _trust = new TlsTrust(null, TimeProvider.System);
        _context = new Lazy<ITlsContext?>(() => NewContext(isDirect: true, null));
    }

    /// <inheritdoc cref="TlsTrust.Checks"/>
    public int Checks => _trust.Checks;

    /// <summary>Loads the library and the trusted certificates, so that no request waits for them.</summary>
    public void Load() => _ = _context.Value;

    /// <summary>Begins a handshake on a socket that is connected.</summary>
    /// <param name="ticket">Belongs to one user and one server.</param>
    public TlsSession Begin(SocketStream wire, string serverName, HttpOffer offer, TlsTicket ticket) =>
        _context.Value is { } context
            ? new TlsDirectSession(wire, context, _isUnchecked ? null : _trust, serverName, offer, ticket)
            : new TlsStreamSession(wire, OptionsFor(serverName, offer), offer);

    private static X509Certificate2Collection CertificatesIn(string path)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPemFile(path);
        return certificates;
    }

    private ITlsContext? NewContext(bool isDirect, string? keyPath)
    {
        var direct = isDirect && Os.Tls?.TryLoad() == true ? Os.Tls : null;
        // SslStream builds a chain even if any certificate will do.
        if (!_isUnchecked || direct is null) _trust.LoadRoots();
        if (direct is null) return null;
        byte[][] chain = _own is null
            ? []
            : [_own.TargetCertificate.RawData, .. _own.IntermediateCertificates.Select(one => one.RawData)];
        return direct.NewContext(chain, keyPath);
    }

    private SslClientAuthenticationOptions OptionsFor(string serverName, HttpOffer offer) => new()
    {
        TargetHost = serverName,
        ApplicationProtocols = offer switch
        {
            HttpOffer.Http1 => [SslApplicationProtocol.Http11],
            HttpOffer.Http2 => [SslApplicationProtocol.Http2],
            HttpOffer.Both => [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
        },
        // All users of the process would share their sessions.
        AllowTlsResume = WindowsTls.NeedsResume,
        CertificateChainPolicy = _trust.NewPolicy(),
        ClientCertificateContext = _own,
#pragma warning disable CA5359 // The job says by an explicit word that any certificate will do.
        RemoteCertificateValidationCallback = _isUnchecked ? static (_, _, _, _) => true : null,
#pragma warning restore CA5359
    };
}
