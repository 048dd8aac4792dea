using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>A small certificate authority in two files, which makes the certificates of a cluster's
/// nodes.</summary>
internal sealed class ClusterAuthority
{
    private const int Years = 10;
    private const int SerialBytes = 16;
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    // Clocks of other hosts may be behind.
    private static readonly TimeSpan Early = TimeSpan.FromHours(1);

    private readonly X509Certificate2 _certificate;

    private ClusterAuthority(X509Certificate2 certificate) => _certificate = certificate;

    /// <summary>The authority's certificate, which every node and client needs.</summary>
    public string CertificatePem => _certificate.ExportCertificatePem();

    /// <summary>The key of the authority. Who has it can make certificates for any node.</summary>
    public string KeyPem => PemOf(_certificate);

    /// <inheritdoc cref="CertificateNames.IdOf"/>
    public string Id => CertificateNames.IdOf(_certificate);

    public DateTimeOffset End => _certificate.NotAfter.ToUniversalTime();

    public static ClusterAuthority New(string cluster, DateTimeOffset now) =>
        Named($"hyperscale authority of {cluster}", now);

    /// <summary>An authority for workers that join. Managers accept no other nodes from it.</summary>
    public static ClusterAuthority NewForWorkers(string cluster, DateTimeOffset now) =>
        Named($"hyperscale workers of {cluster}", now);

    private static ClusterAuthority Named(string name, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(SubjectOf(name, null), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(
            X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        return new ClusterAuthority(request.CreateSelfSigned(now - Early, now.AddYears(Years)));
    }

    /// <summary>Reads an authority; among several certificates it takes that of the key.</summary>
    /// <exception cref="ConfigException">None fits the key.</exception>
    public static ClusterAuthority Read(string certificateFile, string keyFile)
    {
        var keyPem = TlsTexts.Read(keyFile);
        using var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(keyPem);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new ConfigException(
                $"{keyFile} is not an ECDSA key without password; make the certificates with the tools of "
                + "your CA");
        }

        foreach (var found in LoadedCertificate.Certificates(TlsTexts.Read(certificateFile), certificateFile))
        {
            try
            {
                return new ClusterAuthority(
                    X509Certificate2.CreateFromPem(found.ExportCertificatePem(), keyPem));
            }
            // The key is of another one.
            catch (Exception e) when (e is CryptographicException or ArgumentException)
            {
            }
        }

        throw new ConfigException($"{keyFile} is not the key of a certificate in {certificateFile}");
    }

    /// <summary>Writes a new authority. It never replaces a file.</summary>
    public void Write(string certificateFile, string keyFile)
    {
        GitIgnore.AddFile(keyFile);
        SecretFile.Write(keyFile, KeyPem, isSecret: true, mayReplace: false);
        SecretFile.Write(certificateFile, CertificatePem, isSecret: false, mayReplace: false);
    }

    /// <summary>Makes a certificate for a node, with a new key.</summary>
    /// <param name="name">Of <see cref="CertificateNames.Of"/>.</param>
    /// <param name="hosts">Host names and addresses where the node serves HTTPS.</param>
    public NodePem Issue(string name, IReadOnlyList<string> hosts, DateTimeOffset now, TimeSpan validFor)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = Sign(new PublicKey(key), name, hosts, null, now, validFor);
        return new NodePem(
            certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem(), certificate.NotAfter);
    }

    /// <summary>Whether a certificate is from this authority, and valid at that time.</summary>
    public bool HasIssued(X509Certificate2 certificate, DateTimeOffset now) =>
        IsIssuedBy([_certificate], certificate, now);

    /// <summary>Whether a certificate is from one of the authorities, and valid at that time.</summary>
    public static bool IsIssuedBy(
        X509Certificate2Collection authorities, X509Certificate2 certificate, DateTimeOffset now)
    {
        using var chain = new X509Chain { ChainPolicy = CertificateFaults.PolicyOf(authorities) };
        chain.ChainPolicy.VerificationTime = now.LocalDateTime;
        chain.ChainPolicy.VerificationTimeIgnored = false;
        return chain.Build(certificate);
    }

    /// <summary>Makes a certificate for a key that the node has.</summary>
    /// <param name="datacenter">Of a joined worker; null for other nodes.</param>
    /// <exception cref="ConfigException">The authority has expired.</exception>
    public X509Certificate2 Sign(
        PublicKey key, string name, IReadOnlyList<string> hosts, string? datacenter, DateTimeOffset now,
        TimeSpan validFor)
    {
        if (End <= now)
            throw new ConfigException(
                $"the certificate authority '{_certificate.Subject}' expired on "
                + $"{CertificateFaults.Date(End.UtcDateTime)}; replace it. With a cluster file, run "
                + "'hyperscale setup FILE --replace-authority'");
        var request = new CertificateRequest(SubjectOf(name, datacenter), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(key, false));
        var names = new SubjectAlternativeNameBuilder();
        names.AddUri(new Uri(name));
        foreach (var host in hosts)
            if (IPAddress.TryParse(host, out var address)) names.AddIpAddress(address);
            else names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid(ServerUse), new Oid(ClientUse)], critical: false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_certificate, true, false));
        var end = now + validFor < End ? now + validFor : End;
        var first = new DateTimeOffset(_certificate.NotBefore);
        var start = now - Early > first ? now - Early : first;
        return request.Create(_certificate, start, end, RandomNumberGenerator.GetBytes(SerialBytes));
    }

    private static X500DistinguishedName SubjectOf(string name, string? unit)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        if (unit is not null) subject.AddOrganizationalUnitName(unit);
        return subject.Build();
    }

    private static string PemOf(X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPrivateKey();
        return key!.ExportPkcs8PrivateKeyPem();
    }
}

/// <summary>A node's new certificate and its key.</summary>
internal sealed record NodePem(string Certificate, string Key, DateTimeOffset End);
