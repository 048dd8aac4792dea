using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Io.Security;

/// <summary>An authority and its certificates in a folder; disposing it leaves nothing.</summary>
internal sealed class CertificateFolder : IDisposable
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private static ClusterAuthority? s_foreign;

    private readonly ClusterAuthority _authority = NewAuthority();
    private readonly string _path = Directory.CreateTempSubdirectory("hyperscale-certs-").FullName;

    /// <summary>Another authority, which the nodes do not trust.</summary>
    public static ClusterAuthority Foreign => LazyInitializer.EnsureInitialized(ref s_foreign, NewAuthority);

    public static string NameOf(NodeRole role, NodeId node) => CertificateNames.Of("test", role, node);

    public NodePem Issue(string name) =>
        _authority.Issue(name, ["127.0.0.1"], DateTimeOffset.UtcNow, Day);

    /// <summary>A certificate that expired a moment ago.</summary>
    public NodePem IssueExpired(string name) =>
        _authority.Issue(name, ["127.0.0.1"], DateTimeOffset.UtcNow, TimeSpan.FromMinutes(-1));

    /// <summary>Files for a name, made anew if they exist.</summary>
    public TlsFiles Write(string name)
    {
        var files = FilesOf(name);
        var made = Issue(name);
        SecretFile.Write(files.Key, made.Key, isSecret: true, mayReplace: true);
        SecretFile.Write(files.Certificate, made.Certificate, isSecret: false, mayReplace: true);
        SecretFile.Write(files.Authority, _authority.CertificatePem, isSecret: false, mayReplace: true);
        return files;
    }

    /// <summary>The certificate of a node.</summary>
    public NodeCertificates Of(NodeRole role, NodeId node, ILogger? logger = null) =>
        Named(NameOf(role, node), node, logger);

    /// <summary>A node with a certificate for somebody else.</summary>
    public NodeCertificates Named(string name, NodeId node, ILogger? logger = null) =>
        new(Write(name), node, name, TimeProvider.System, logger ?? NullLogger.Instance);

    public void Dispose() => Directory.Delete(_path, recursive: true);

    private static ClusterAuthority NewAuthority()
    {
        // Only the nodes of a real cluster have certificates.
        Needs.Linux();
        return ClusterAuthority.New("test", DateTimeOffset.UtcNow);
    }

    private TlsFiles FilesOf(string name)
    {
        var file = Path.Combine(_path, name.Replace('/', '-').Replace(':', '-'));
        return new TlsFiles($"{file}.crt", $"{file}.key", Path.Combine(_path, "ca.crt"));
    }
}
