using System.ComponentModel;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>What <see cref="SslStream"/> needs on Windows.</summary>
internal static class WindowsTls
{
    private const int UnsupportedFunction = unchecked((int)0x80090302);

    /// <summary>Whether each handshake fails that may not resume a session. Wine has no such switch.
    /// </summary>
    public static bool NeedsResume { get; } = OperatingSystem.IsWindows() && FailsWithoutResume();

    /// <summary>The certificate with a key that <see cref="SslStream"/> can use.</summary>
    /// <remarks>Windows does TLS in another process, which needs the key in the user's key store. It stays
    /// there until this process ends.</remarks>
    public static X509Certificate2 WithUsableKey(X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows()) return certificate;
        using (certificate)
        {
            var stored = X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
            AppDomain.CurrentDomain.ProcessExit += (_, _) => stored.Dispose();
            return stored;
        }
    }

    private static bool FailsWithoutResume()
    {
        using var tls = new SslStream(new MemoryStream());
        try
        {
            tls.AuthenticateAsClient(
                new SslClientAuthenticationOptions { TargetHost = "localhost", AllowTlsResume = false });
            return false;
        }
        // Nobody answers, so it fails in any case.
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            return e.InnerException is Win32Exception { NativeErrorCode: UnsupportedFunction };
        }
    }
}
