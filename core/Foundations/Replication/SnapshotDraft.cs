using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>Encodes a group's state as it was when it was frozen, however it has changed since.</summary>
public delegate ReadOnlyMemory<byte> FrozenState();

/// <summary>A snapshot that is encoded a little at a time, so that its node goes on working.</summary>
/// <remarks>First it encodes each group, then it joins them.</remarks>
/// <param name="lsn">The last record that it covers.</param>
[Fingerprinted]
internal sealed partial class SnapshotDraft(long lsn)
{
    // Copying a byte takes far less time than encoding it.
    private const int CopiedPerEncoded = 8;

    [NotInFingerprint("the replicas at Lsn")]
    private readonly Queue<Frozen> _frozen = new();
    private readonly Queue<ReadOnlyMemory<byte>> _encoded = new();
    [NotInFingerprint("the replicas at Lsn")]
    private byte[]? _whole;
    private long _bytes;
    private int _joined;

    public long Lsn => lsn;

    /// <summary>The size of the states that are encoded so far.</summary>
    public long StateBytes { get; private set; }

    public bool IsTooLarge =>
        StateBytes > LedgerReplicas.SnapshotBytesMax || _bytes > LedgerReplicas.SnapshotFileBytesMax;

    public void Add(VsrReplica replica, FrozenState state, ClusterHistory? history)
    {
        var (head, tail) = replica.Capture();
        if (_frozen.Count == 0) head = head with { History = history };
        _frozen.Enqueue(new Frozen(replica.Group, head, state, [.. tail]));
    }

    /// <summary>Encodes whole groups until it has so many more bytes. Returns the snapshot once it is
    /// complete.</summary>
    public ReadOnlyMemory<byte>? Continue(long bytes, FieldWriter writer)
    {
        while (bytes > 0 && !IsTooLarge && _frozen.TryDequeue(out var group)) bytes -= Encode(group, writer);
        if (IsTooLarge || _frozen.Count > 0) return null;
        if (_whole is null && _encoded.Count == 1) return _encoded.Dequeue();
        _whole ??= new byte[_bytes];
        while (bytes > 0 && _encoded.TryDequeue(out var part))
        {
            part.Span.CopyTo(_whole.AsSpan(_joined));
            _joined += part.Length;
            bytes -= part.Length / CopiedPerEncoded;
        }

        if (_encoded.Count > 0) return null;
        return _whole;
    }

    private int Encode(Frozen group, FieldWriter writer)
    {
        var state = group.State();
        StateBytes += state.Length;
        if (IsTooLarge) return 0;
        writer.Clear();
        writer.Reserve(state.Length + (state.Length / 8));
        ReplicaSnapshot.WriteGroup(writer, group.Number, group.Head, state.Span, group.Tail);
        var encoded = writer.Take();
        _encoded.Enqueue(encoded);
        _bytes += encoded.Length;
        return encoded.Length;
    }

    private sealed record Frozen(int Number, VsrSnapshotHead Head, FrozenState State, VsrEntry[] Tail);
}
