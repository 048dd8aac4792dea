using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>The specs that were decoded last. A job with one of them shares it, and does not decode it
/// again.</summary>
[NotInFingerprint("a spec is the same with and without the cache")]
public sealed class SpecCache
{
    public const int SpecsMax = 1024;

    /// <summary>8 MiB of encoded specs.</summary>
    private const int BytesMax = 8 * 1024 * 1024;

    private readonly Queue<StoredSpec> _decoded = new();
    private readonly SortedMap<ulong, StoredSpec> _byDigest = [];
    private long _bytes;

    /// <summary>Reads the spec in the reader's current field; null after a fault.</summary>
    internal StoredSpec? Read(ref FieldReader reader) => Read(ref reader, reader.Bytes("spec", int.MaxValue));

    /// <summary>The same for bytes that the reader has already taken.</summary>
    internal StoredSpec? Read(ref FieldReader reader, ReadOnlySpan<byte> bytes)
    {
        if (Find(bytes, out var digest) is { } known) return known;
        var inner = new FieldReader(bytes);
        var spec = JobFields.ReadJobSpec(ref inner);
        reader.Leave(inner, "spec");
        return reader.Fault is null && spec is not null ? Add(spec, bytes, digest) : null;
    }

    internal StoredSpec Store(JobSpec spec)
    {
        var writer = new FieldWriter();
        JobFields.Write(writer, spec);
        return Find(writer.Written, out var digest) ?? Add(spec, writer.Written, digest);
    }

    internal JobSpec Decode(StoredSpec stored)
    {
        var reader = new FieldReader(stored.Bytes);
        var spec = JobFields.ReadJobSpec(ref reader);
        Invariant.Holds(spec is not null);
        Keep(stored, spec);
        return spec;
    }

    private StoredSpec? Find(ReadOnlySpan<byte> bytes, out ulong digest)
    {
        var fingerprint = default(Fingerprint);
        fingerprint.Add(bytes);
        digest = fingerprint.Value;
        return _byDigest.TryGetValue(digest, out var known) && bytes.SequenceEqual(known.Bytes)
            ? known
            : null;
    }

    private StoredSpec Add(JobSpec spec, ReadOnlySpan<byte> bytes, ulong digest)
    {
        FileId[] files = spec.AllWorkflows.Any(workflow => workflow.Files.Count > 0)
            ? [.. spec.AllWorkflows.SelectMany(workflow => workflow.Files).Select(file => file.Id)]
            : [];
        if (spec.KeyFile is { } key) files = [.. files, key];
        var stored = new StoredSpec(this, bytes.ToArray(), digest, files) { KeyFile = spec.KeyFile };
        Keep(stored, spec);
        return stored;
    }

    private void Keep(StoredSpec stored, JobSpec spec)
    {
        _bytes += stored.Bytes.Length;
        while ((_decoded.Count >= SpecsMax || _bytes > BytesMax) && _decoded.TryDequeue(out var oldest))
        {
            oldest.Decoded = null;
            _bytes -= oldest.Bytes.Length;
            _byDigest.Remove(oldest.Digest);
        }

        stored.Decoded = spec;
        _decoded.Enqueue(stored);
        _byDigest[stored.Digest] = stored;
    }
}
