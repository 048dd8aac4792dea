using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Io.Config;

/// <summary>The PEM files of a node's TLS: absolute paths.</summary>
/// <param name="Certificate">The node's certificate, and those between it and the authority.</param>
/// <param name="Key">Its private key.</param>
/// <param name="Authority">Certificates of the authorities whose nodes are trusted.</param>
public sealed record TlsFiles(string Certificate, string Key, string Authority)
{
    /// <summary>The authority that is trusted only for the workers of one datacenter; null for
    /// none.</summary>
    public WorkerAuthorityFile? Workers { get; init; }

    /// <summary>Gives the text for each name in place of the disk. A joined worker has no files.</summary>
    public Func<string, string>? InMemory { get; init; }

    /// <summary>Only managers talk to workers, so a gate does not trust what it signs.</summary>
    internal TlsFiles TrustingWorkersOf(JoinSettings? join, NodeRole role, string datacenter) =>
        join is not null && role == NodeRole.Manager
            ? this with { Workers = new WorkerAuthorityFile(join.Authority, datacenter) }
            : this;
}

/// <summary>The certificate of the authority for joined workers, and where they may work.</summary>
public sealed record WorkerAuthorityFile(string Certificate, string Datacenter);
