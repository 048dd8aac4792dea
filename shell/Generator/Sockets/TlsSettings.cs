using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>The versions of HTTP that a TLS handshake offers (ALPN).</summary>
internal enum HttpOffer : byte { Http1, Http2, Both }

/// <summary>Which servers are trusted, and how this side identifies itself.</summary>
internal sealed class TlsSettings
{
    public static readonly TlsSettings Default = new();

    private readonly X509Certificate2Collection? _authorities;
    private readonly SslStreamCertificateContext? _own;
    private readonly bool _isUnchecked;

    private TlsSettings()
    {
    }

    /// <param name="tls">Names files.</param>
    /// <param name="pathOf">Where a file is.</param>
    /// <exception cref="System.Security.Cryptography.CryptographicException">A file is not valid
    /// PEM.</exception>
    public TlsSettings(TlsSpec tls, Func<string, string> pathOf)
    {
        _isUnchecked = tls.IsUnchecked;
        if (tls.Authority is { } authority)
        {
            _authorities = [];
            _authorities.ImportFromPemFile(pathOf(authority));
        }

        if (tls.Certificate is not { } file) return;
        // A file can have the certificates between the own one and the authority's.
        var chain = new X509Certificate2Collection();
        chain.ImportFromPemFile(pathOf(file));
        var own = X509Certificate2.CreateFromPemFile(pathOf(file), pathOf(tls.Key!));
        _own = SslStreamCertificateContext.Create(own, chain, offline: true);
    }

    public SslClientAuthenticationOptions OptionsFor(string serverName, HttpOffer offer = HttpOffer.Http1)
    {
        // A certificate that the server does not send is not fetched: the loop would stand still meanwhile.
        var policy = new X509ChainPolicy
        {
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        if (_authorities is not null)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(_authorities);
        }

        return new SslClientAuthenticationOptions
        {
            TargetHost = serverName,
            ApplicationProtocols = offer switch
            {
                HttpOffer.Http1 => [SslApplicationProtocol.Http11],
                HttpOffer.Http2 => [SslApplicationProtocol.Http2],
                HttpOffer.Both => [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
            },
            CertificateChainPolicy = policy,
            ClientCertificateContext = _own,
#pragma warning disable CA5359 // The job says by an explicit word that any certificate will do.
            RemoteCertificateValidationCallback = _isUnchecked ? static (_, _, _, _) => true : null,
#pragma warning restore CA5359
        };
    }
}
