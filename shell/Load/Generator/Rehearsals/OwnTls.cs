using System.ComponentModel;
using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.Rehearsals;

/// <summary>The warm-up's end of TLS, with a certificate that lives only in this process.</summary>
internal static class OwnTls
{
    private static readonly Lazy<SslStreamCertificateContext> Certificate = new(NewCertificate);

    /// <summary>Settings with which a client accepts our certificate.</summary>
    /// <param name="isUnchecked">Whether it accepts any.</param>
    public static TlsSettings Trusting(bool isUnchecked)
    {
        if (isUnchecked) return new TlsSettings(new TlsSpec(null, null, null, true), path => path).Load();
        try
        {
            var file = Path.GetTempFileName();
            try
            {
                File.WriteAllText(file, Certificate.Value.TargetCertificate.ExportCertificatePem());
                return new TlsSettings(new TlsSpec(file, null, null, false), path => path).Load();
            }
            finally
            {
                File.Delete(file);
            }
        }
        // A container may have no folder to write to. Then the check of a certificate stays cold.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException || IsUnable(e))
        {
            return Trusting(isUnchecked: true);
        }
    }

    /// <exception cref="IOException">The client has refused the certificate.</exception>
    public static Stream Accept(Stream plain)
    {
        var secured = new SslStream(plain, leaveInnerStreamOpen: true);
        try
        {
            secured.AuthenticateAsServer(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = Certificate.Value,
                ApplicationProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
            });
            return secured;
        }
        catch (Exception e) when (e is AuthenticationException || IsUnable(e))
        {
            secured.Dispose();
            throw new IOException("the TLS handshake of the warm-up failed", e);
        }
    }

    // A system may refuse us a key or the server's side of TLS. The load only starts less warm there.
    private static bool IsUnable(Exception e) =>
        e is CryptographicException or PlatformNotSupportedException or Win32Exception;

    // An elliptic key is made in a millisecond, an RSA key in a hundred.
    private static SslStreamCertificateContext NewCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={OwnListener.Name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(OwnListener.Name);
        names.AddDnsName($"*.{OwnListener.Name}");
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var now = DateTimeOffset.UtcNow;
        var certificate =
            WindowsTls.WithUsableKey(request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1)));
        // With a list of its own, it does not read the system's roots.
        var trust = SslCertificateTrust.CreateForX509Collection([certificate]);
        return SslStreamCertificateContext.Create(certificate, null, offline: true, trust);
    }
}
