using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>A committed entry of a ledger group.</summary>
/// <param name="Op">Rises within the group. Missing numbers are entries without a command.</param>
/// <param name="View">The view of the primary that made the entry; never falls within a group.</param>
/// <param name="Stamp">The primary's wall time; never falls within a group. Replicas read no clock
/// themselves.</param>
public sealed record LogEntry(int Group, long Op, long View, WallTime Stamp, ReadOnlyMemory<byte> Command);
