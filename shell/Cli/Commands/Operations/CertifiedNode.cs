using System.Text;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Shell.Config;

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

    /// <summary>Adds the line at the beginning of the file and leaves the rest as it is.</summary>
    public void AddLine()
    {
        var text = Encoding.UTF8.GetBytes(System.IO.File.ReadAllText(File));
        // A comment before the object can have a brace, too.
        var start = JsonText.Plain(text).Span.IndexOf((byte)'{') + 1;
        System.IO.File.WriteAllBytes(
            File, [.. text[..start], .. Encoding.UTF8.GetBytes($"\n  {Line}"), .. text[start..]]);
    }
}
