using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>Why a certificate is not accepted, in words that say how to mend it.</summary>
internal static class CertificateFaults
{
    private const X509ChainStatusFlags Foreign = X509ChainStatusFlags.UntrustedRoot
        | X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.NotSignatureValid;

    /// <summary>Accepts certificates of these authorities and of no other, without the network.</summary>
    public static X509ChainPolicy PolicyOf(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    /// <summary>What a connection found wrong with the certificate of its other end; null for
    /// nothing.</summary>
    /// <param name="host">The host that it must be for; null for any.</param>
    public static string? Of(
        X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors, string? host)
    {
        if (certificate is not X509Certificate2 found) return "it has no certificate";
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors)) return Of(found, chain!);
        return host is not null && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            ? $"its certificate is not for '{host}'; it is for "
                + CertificateNames.List(CertificateNames.HostsOf(found))
            : null;
    }

    /// <summary>What is wrong with a certificate whose chain does not hold.</summary>
    public static string Of(X509Certificate2 certificate, X509Chain chain)
    {
        var all = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (sum, next) => sum | next.Status);
        if ((all & Foreign) != 0)
            return $"its certificate is from another CA, '{certificate.Issuer}'";
        if (!all.HasFlag(X509ChainStatusFlags.NotTimeValid))
            return $"its certificate is not valid: {all}";
        var now = DateTime.Now;
        var late = chain.ChainElements.Select(element => element.Certificate)
            .FirstOrDefault(link => link.NotAfter < now || link.NotBefore > now, certificate);
        var whose = late.Equals(certificate) ? "its certificate" : $"the CA '{late.Subject}'";
        return late.NotAfter < now
            ? $"{whose} expired on {Date(late.NotAfter)}"
            : $"{whose} is valid only from {Date(late.NotBefore)}; check the clocks";
    }

    public static string Date(DateTime time) =>
        time.ToUniversalTime().ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    public static string Date(WallTime time) =>
        Date(DateTimeOffset.FromUnixTimeMilliseconds(time.UnixMilliseconds).UtcDateTime);
}
