using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>A record in a node's log: a change of one group's replica.</summary>
[Encoded]
public sealed partial record GroupRecord(
    [Field(1)] int Group,
    [Field(2, Codec = typeof(VsrRecordFields))] VsrRecord Record)
{
    /// <summary>Decodes a record; null if it is invalid.</summary>
    public static GroupRecord? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new FieldReader(bytes);
        return Read(ref reader);
    }
}
