using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>A node's file, and where the node's certificate is or will be.</summary>
/// <param name="File">As the user named it.</param>
internal sealed record CertifiedNode(string File, NodeSettings Settings, TlsFiles Tls)
{
    private const string AuthorityName = "ca.crt";

    public string Cluster => Settings.Topology.ClusterId;

    /// <summary>The line that makes a node without TLS use its certificate.</summary>
    public string Line =>
        $"\"tls\": {{ \"certificate\": \"{Path.GetFileName(Tls.Certificate)}\", "
        + $"\"key\": \"{Path.GetFileName(Tls.Key)}\", \"authority\": \"{AuthorityName}\" }},";

    /// <exception cref="ConfigException">The file cannot be used.</exception>
    public static CertifiedNode Read(string file)
    {
        var settings = NodeSettingsReader.Read(file);
        var path = Path.GetFullPath(file);
        return new CertifiedNode(file, settings, settings.Tls ?? new TlsFiles(
            Path.ChangeExtension(path, ".crt"), Path.ChangeExtension(path, ".key"),
            Path.Combine(Path.GetDirectoryName(path)!, AuthorityName)));
    }

    /// <summary>Why new files could overwrite those of another node; null if they cannot. A copied node file
    /// still names the files of its original.</summary>
    public string? Clash()
    {
        var fault = Held() switch
        {
            null when !System.IO.File.Exists(Tls.Certificate) && System.IO.File.Exists(Tls.Key) =>
                $"{Tls.Key} has no certificate here, so it may be the key of another node",
            null => null,
            var held when CertificateNames.NodesOf(held) is { Count: > 0 } names && !names.Any(IsOwn) =>
                $"{Tls.Certificate} is for {CertificateNames.List(names)}",
            var held => HasOtherKey(held) ? $"{Tls.Key} is not the key of {Tls.Certificate}" : null,
        };
        return fault is null
            ? null
            : $"{File}: {fault}. Nothing was changed. To give {Settings.Id} its own files, remove \"tls\" "
                + $"from {File}, and run 'hyperscale certs --edit --config {File}'. If no node uses the old "
                + "files, delete them";
    }

    /// <summary>The certificate that is there; null if it is missing or damaged.</summary>
    public X509Certificate2? Held()
    {
        try
        {
            return LoadedCertificate.Certificates(TlsTexts.Read(Tls.Certificate), Tls.Certificate)[0];
        }
        catch (ConfigException)
        {
            return null;
        }
    }

    // The cluster does not count: a restored one has a new id.
    private bool IsOwn(string name) =>
        name.Split('/', 2) is [_, var node] && node == $"{Settings.Role.Word()}/{Settings.Id}";

    private bool HasOtherKey(X509Certificate2 held)
    {
        using var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(TlsTexts.Read(Tls.Key));
            var certified = held.PublicKey.ExportSubjectPublicKeyInfo();
            return !key.ExportSubjectPublicKeyInfo().SequenceEqual(certified);
        }
        // A key that is missing or damaged is of no use to any node.
        catch (Exception e) when (e is ConfigException or CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>Adds the line at the beginning of the file and leaves the rest as it is.</summary>
    public void AddLine()
    {
        var text = Encoding.UTF8.GetBytes(System.IO.File.ReadAllText(File));
        // A comment before the object can have a brace, too.
        var start = JsonText.Plain(text).Span.IndexOf((byte)'{') + 1;
        var edited = $"{Encoding.UTF8.GetString(text[..start])}\n  {Line}"
            + Encoding.UTF8.GetString(text[start..]);
        SecretFile.Rewrite(new FileInfo(File).ResolveLinkTarget(true)?.FullName ?? File, edited);
    }
}
