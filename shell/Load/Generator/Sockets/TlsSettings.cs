using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>The versions of HTTP that a TLS handshake offers (ALPN).</summary>
internal enum HttpOffer : byte { Http1, Http2, Both }

/// <summary>Which servers are trusted, and how this side identifies itself.</summary>
internal sealed class TlsSettings
{
    /// <summary>Loads nothing before <see cref="Load"/> or its first connection, so plain HTTP starts sooner.
    /// </summary>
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
    /// <exception cref="InvalidDataException">A file cannot be used; the message says why.</exception>
    public TlsSettings(
        TlsSpec tls, Func<string, string> pathOf, bool isDirect = true, TimeProvider? clock = null)
    {
        var files = new TlsFiles(pathOf);
        _isUnchecked = tls.IsUnchecked;
        var authorities = tls.Authority is { } authority ? files.Certificates("ca", authority) : null;
        _trust = new TlsTrust(authorities, clock ?? TimeProvider.System);
        _context = new Lazy<ITlsContext?>(() => NewContext(isDirect, [], null));
        if (tls is not { Certificate: { } certificate, Key: { } key }) return;
        var chain = TlsFiles.WithIssuers(files.Certificates("certificate", certificate), authorities);
        var keyText = files.Key(key);
        OwnValidity = (chain[0].NotBefore.ToUniversalTime(), chain[0].NotAfter.ToUniversalTime());
        try
        {
            var context = NewContext(isDirect, [.. chain.Select(one => one.RawData)], pathOf(key));
            _context = new Lazy<ITlsContext?>(context);
            if (context is null) _own = OwnOf(chain, keyText);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new InvalidDataException(
                $"tls.key: {key} does not fit the first certificate in {certificate}, "
                + $"or this machine cannot use them ({e.Message.TrimEnd('.')})", e);
        }
    }

    private TlsSettings()
    {
        _trust = new TlsTrust(null, TimeProvider.System);
        _context = new Lazy<ITlsContext?>(() => NewContext(isDirect: true, [], null));
    }

    /// <inheritdoc cref="TlsTrust.Checks"/>
    public int Checks => _trust.Checks;

    /// <summary>When the client's certificate is valid; null without one.</summary>
    public (DateTimeOffset From, DateTimeOffset Until)? OwnValidity { get; }

    /// <summary>Loads the library and the trusted certificates, so that no request waits for them.</summary>
    public TlsSettings Load()
    {
        // SslStream builds a chain even if any certificate will do.
        if (_context.Value is null || !_isUnchecked) _trust.LoadRoots();
        return this;
    }

    /// <summary>Begins a handshake on a socket that is connected.</summary>
    /// <param name="ticket">Belongs to one user and one server.</param>
    public TlsSession Begin(SocketStream wire, ServerNames names, HttpOffer offer, TlsTicket ticket)
    {
        // A proxy's response may have come before.
        wire.FirstByte = null;
        var trust = _isUnchecked ? null : _trust;
        return _context.Value is { } context
            ? new TlsDirectSession(wire, context, trust, names, offer, ticket)
            : new TlsStreamSession(wire, OptionsFor(names.Asked, offer), trust, names, offer);
    }

    private static SslStreamCertificateContext OwnOf(List<X509Certificate2> chain, string key)
    {
        var own = X509Certificate2.CreateFromPem(chain[0].ExportCertificatePem(), key);
        return SslStreamCertificateContext.Create(WindowsTls.WithUsableKey(own), [.. chain], offline: true);
    }

    private static ITlsContext? NewContext(bool isDirect, byte[][] chain, string? keyPath) =>
        isDirect && Os.Tls?.TryLoad() == true ? Os.Tls.NewContext(chain, keyPath) : null;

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
    };
}
