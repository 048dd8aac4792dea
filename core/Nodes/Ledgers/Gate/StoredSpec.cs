using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>A valid spec as a ledger keeps it: encoded, which takes far less memory.</summary>
public sealed class StoredSpec
{
    private readonly SpecCache _cache;

    internal StoredSpec(SpecCache cache, byte[] bytes, ulong digest, FileId[] files) =>
        (_cache, Bytes, Digest, Files) = (cache, bytes, digest, files);

    /// <summary>Replaces the spec in fingerprints.</summary>
    public ulong Digest { get; }

    [field: NotInFingerprint("Digest replaces it")]
    internal byte[] Bytes { get; }

    [field: NotInFingerprint("follows from Bytes")]
    internal FileId[] Files { get; }

    /// <inheritdoc cref="JobSpec.KeyFile"/>
    [field: NotInFingerprint("follows from Bytes")]
    internal FileId? KeyFile { get; init; }

    internal JobSpec Spec => Decoded ?? _cache.Decode(this);

    /// <summary>Null unless the spec is in the cache.</summary>
    [field: NotInFingerprint("follows from Bytes")]
    internal JobSpec? Decoded { get; set; }
}
