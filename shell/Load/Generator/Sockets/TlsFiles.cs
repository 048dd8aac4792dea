using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>Reads the PEM files of a job's <c>tls</c>, and says what is wrong with them.</summary>
/// <param name="pathOf">Where a file is.</param>
internal sealed class TlsFiles(Func<string, string> pathOf)
{
    /// <summary>In the file's order; at least one.</summary>
    /// <param name="field">Of <c>tls</c>, for messages.</param>
    /// <exception cref="InvalidDataException">The file cannot be used.</exception>
    public X509Certificate2Collection Certificates(string field, string name)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            foreach (var (label, der) in BlocksIn(TextOf(name)))
            {
                if (!label.EndsWith("CERTIFICATE", StringComparison.Ordinal)) continue;
                // What a "TRUSTED CERTIFICATE" is trusted for follows it.
                _ = AsnDecoder.ReadEncodedValue(der, AsnEncodingRules.BER, out _, out _, out var length);
                certificates.Add(X509CertificateLoader.LoadCertificate(der.AsSpan(0, length)));
            }
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException)
        {
            throw new InvalidDataException($"tls.{field}: {name} has a damaged certificate", e);
        }

        return certificates.Count > 0 ? certificates : throw new InvalidDataException(
            $"tls.{field}: {name} has no certificate in PEM, which begins with -----BEGIN CERTIFICATE-----");
    }

    /// <summary>The text of a file with a private key that needs no password.</summary>
    /// <exception cref="InvalidDataException">It has none.</exception>
    public string Key(string name)
    {
        var text = TextOf(name);
        if (text.Contains("BEGIN ENCRYPTED", StringComparison.Ordinal)
            || text.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal))
        {
            throw new InvalidDataException(
                $"tls.key: {name} is encrypted with a password; "
                + $"write it without one: openssl pkey -in {name} -out plain.key");
        }

        return BlocksIn(text).Exists(block => block.Label.EndsWith("PRIVATE KEY", StringComparison.Ordinal))
            ? text
            : throw new InvalidDataException(
                $"tls.key: {name} has no private key in PEM, which begins like -----BEGIN PRIVATE KEY-----");
    }

    /// <summary>A certificate with the issuers that a server needs to check it. If its file has none, they
    /// are looked for among the authorities, as curl does.</summary>
    public static List<X509Certificate2> WithIssuers(
        X509Certificate2Collection own, X509Certificate2Collection? authorities)
    {
        List<X509Certificate2> chain = [.. own];
        while (own.Count == 1 && authorities?.FirstOrDefault(IsNext) is { } issuer) chain.Add(issuer);
        return chain;

        bool IsNext(X509Certificate2 one) =>
            one.Subject == chain[^1].Issuer && one.Subject != one.Issuer && !chain.Contains(one);
    }

    private static List<(string Label, byte[] Der)> BlocksIn(ReadOnlySpan<char> text)
    {
        var blocks = new List<(string, byte[])>();
        for (; PemEncoding.TryFind(text, out var found); text = text[found.Location.End..])
            blocks.Add((new(text[found.Label]), Convert.FromBase64String(new(text[found.Base64Data]))));
        return blocks;
    }

    // Files of Windows that were joined have a byte order mark in the middle.
    private string TextOf(string name) => File.ReadAllText(pathOf(name)).Replace('\uFEFF', '\n');
}
