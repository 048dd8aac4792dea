using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>A node's certificate with its key, and the authorities that the node trusts.</summary>
internal sealed record LoadedCertificate(
    X509Certificate2 Certificate, SslStreamCertificateContext Context, X509Certificate2Collection Authorities)
{
    /// <summary>Null if the node accepts no joined workers.</summary>
    public WorkerTrust? Workers { get; private init; }

    /// <summary>For operators; <see cref="NodeCertificates.Report"/> adds the times.</summary>
    public CertificateReport Report { get; private init; } = null!;

    /// <summary>Accepts the certificates of other nodes. Ask <see cref="Overreach"/> as well.</summary>
    public X509ChainPolicy PeerPolicy() =>
        CertificateFaults.PolicyOf([.. Authorities, .. Workers?.Authorities ?? []]);

    /// <summary>Why a certificate that <see cref="PeerPolicy"/> accepts is refused; null if it is
    /// not.</summary>
    public string? Overreach(X509Certificate? certificate, X509Chain? chain) =>
        Workers?.Overreach((X509Certificate2)certificate!, chain!);

    /// <summary>When the connection of a peer must end; null for never. A joined worker has to show a renewed
    /// certificate, so that a revoked token shuts it out.</summary>
    public DateTimeOffset? EndOf(X509Certificate2? peer) =>
        peer is not null && Workers?.HasIssued(peer) == true ? peer.NotAfter : null;

    /// <summary>Reads a node's certificate and checks it as other nodes will.</summary>
    /// <param name="files">Where the texts are from.</param>
    /// <param name="name">The name that the certificate needs.</param>
    /// <exception cref="ConfigException">The files cannot be used together.</exception>
    public static LoadedCertificate Of(TlsTexts texts, TlsFiles files, string name)
    {
        var authorities = Certificates(texts.Authority, files.Authority);
        var given = Certificates(texts.Certificate, files.Certificate);
        var certificate = WithKey(texts, files);
        var (loaded, names) = (files.Certificate, CertificateNames.NodesOf(certificate));
        if (!names.Contains(name))
            throw new ConfigException(
                $"{loaded} is for {CertificateNames.List(names)}; this node needs one for {name}. "
                + "'hyperscale certs --config FILE' says how to get it");
        var result = new LoadedCertificate(
            certificate, SslStreamCertificateContext.Create(certificate, given, offline: true), authorities)
        {
            Workers = files.Workers is { } workers
                ? new WorkerTrust(Certificates(texts.Workers, workers.Certificate), workers.Datacenter)
                : null,
        };
        if (result.Workers?.Authorities.Any(authorities.Contains) == true)
            throw new ConfigException(
                $"{files.Workers!.Certificate} and {files.Authority} have the same CA; workers that "
                + "join need their own, which 'hyperscale certs' makes");
        using var chain = new X509Chain { ChainPolicy = result.PeerPolicy() };
        chain.ChainPolicy.ExtraStore.AddRange(given);
        if (!chain.Build(certificate))
            throw new ConfigException(
                $"{loaded} cannot be used with {files.Authority}: "
                + CertificateFaults.Of(certificate, chain));
        return result.Overreach(certificate, chain) is { } fault
            ? throw new ConfigException($"{loaded} cannot be used: {fault}")
            : result with { Report = result.ReportOf(chain) };
    }

    /// <summary>All certificates of a PEM file; at least one.</summary>
    /// <exception cref="ConfigException">There is none.</exception>
    public static X509Certificate2Collection Certificates(string pem, string file)
    {
        var found = new X509Certificate2Collection();
        try
        {
            found.ImportFromPem(pem);
        }
        catch (CryptographicException e)
        {
            throw new ConfigException($"{file} cannot be read: {e.Message}");
        }

        return found.Count > 0
            ? found
            : throw new ConfigException($"{file} has no certificate in PEM format");
    }

    private CertificateReport ReportOf(X509Chain chain)
    {
        var links = chain.ChainElements.Select(element => element.Certificate).ToList();
        List<X509Certificate2> needed = [.. links.Skip(1), links[^1]];
        // Of two authorities for workers, the older one is being replaced.
        if (Workers is not null) needed.Add(Workers.Authorities.MaxBy(one => one.NotAfter)!);
        var trusted = Authorities.Concat(Workers?.Authorities ?? []).Take(CertificateReport.TrustsMax);
        return new CertificateReport(
            default, WallEndOf(Certificate), needed.Min(WallEndOf), CertificateNames.IdOf(links[^1]))
        {
            Trusts = [.. trusted.Select(CertificateNames.IdOf)],
        };

        static WallTime WallEndOf(X509Certificate2 link) =>
            new(new DateTimeOffset(link.NotAfter.ToUniversalTime()).ToUnixTimeMilliseconds());
    }

    private static X509Certificate2 WithKey(TlsTexts texts, TlsFiles files)
    {
        try
        {
            return X509Certificate2.CreateFromPem(texts.Certificate, texts.Key);
        }
        // It has no key, an encrypted one, or that of another certificate.
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new ConfigException(
                $"{files.Key} is not the key of {files.Certificate}, or not a PEM file without password");
        }
    }
}

/// <summary>What the files of a node's TLS say.</summary>
internal sealed record TlsTexts(string Certificate, string Key, string Authority, string Workers = "")
{
    /// <exception cref="ConfigException">A file cannot be read.</exception>
    public static TlsTexts Read(TlsFiles files)
    {
        var read = files.InMemory ?? Read;
        return new TlsTexts(
            read(files.Certificate), read(files.Key), read(files.Authority),
            files.Workers is { } workers ? read(workers.Certificate) : "");
    }

    /// <exception cref="ConfigException">The file cannot be read.</exception>
    public static string Read(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new ConfigException($"{file} does not exist; 'hyperscale certs' makes certificates");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ConfigException($"{file} cannot be read: {e.Message}");
        }
    }
}
