using System.Security.Cryptography.X509Certificates;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>Limits the authority for joined workers to the workers of one datacenter.</summary>
/// <remarks>Its key is on the gates. It is a root of its own, so a node or client that does not know this
/// limit does not trust it at all.</remarks>
internal sealed record WorkerTrust(X509Certificate2Collection Authorities, string Datacenter)
{
    /// <summary>Why a certificate with a valid chain is not accepted; null if it is.</summary>
    public string? Overreach(X509Certificate2 certificate, X509Chain chain)
    {
        var root = chain.ChainElements[^1].Certificate;
        if (!Authorities.Any(known => known.RawDataMemory.Span.SequenceEqual(root.RawDataMemory.Span)))
            return null;
        if (CertificateNames.NodesOf(certificate) is not [var name] || !CertificateNames.IsWorker(name))
            return "its certificate is from the CA for workers, but is not for one worker";
        var home = CertificateNames.DatacenterOf(certificate);
        return home == Datacenter ? null : $"it joined datacenter '{home}', not '{Datacenter}'";
    }

    /// <summary>Whether an accepted certificate is that of a joined worker.</summary>
    public bool HasIssued(X509Certificate2 certificate) =>
        Authorities.Any(known => known.Subject == certificate.Issuer);
}
