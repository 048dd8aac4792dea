using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>What the disk contained at the start: the newest snapshot and the records after it.</summary>
/// <param name="SnapshotLsn">The last LSN the snapshot covers; 0 without one.</param>
public sealed record RecoveredLog(
    [Field(1)] long SnapshotLsn,
    [Field(2)] ReadOnlyMemory<byte> Snapshot,
    [Field(3)] IReadOnlyList<WalRecord> Records)
{
    public static readonly RecoveredLog Nothing = new(0, default, []);

    /// <summary>The disk's incarnation. It is above 1 if the disk lost data before.</summary>
    [Field(4, Presence.Required)]
    public long Incarnation { get; init; } = 1;

    /// <summary>The incarnation if the disk lost data before; null in the first one. Log data from earlier
    /// incarnations does not count.</summary>
    public long? NewLife => Incarnation > 1 ? Incarnation : null;

    /// <summary>LSN of the last record. The next one gets the following number.</summary>
    public long LastLsn => SnapshotLsn + Records.Count;
}

/// <summary>A record of a node's log. LSNs count all appended records from 1.</summary>
[Encoded(IsUnbounded = true)]
public sealed partial record WalRecord(
    [Field(1)] WalRecordKind Kind, [Field(2)] ReadOnlyMemory<byte> Payload);

public enum WalRecordKind : byte { LogEntry = 1 }
