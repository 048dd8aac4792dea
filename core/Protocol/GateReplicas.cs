using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>The ledger groups of a gate, as it sees them.</summary>
[Encoded]
public sealed partial record GateReplicas(
    [Field(1)] NodeId Gate,
    [Field(2, CountMax = ProtocolLimits.GroupsMax)] IReadOnlyList<ReplicaState> Groups);

/// <summary>One replica of a ledger group.</summary>
/// <param name="Primary">The leader of <paramref name="View"/>, the newest view that the gate knows.</param>
/// <param name="IsPrimary">Whether the gate leads the group.</param>
/// <param name="HasLease">Whether it may answer reads without asking the others.</param>
/// <param name="Op">End of the log.</param>
/// <param name="Life">Incarnation of the replica's disk, from 1. It rises after data loss.</param>
[Encoded]
public sealed partial record ReplicaState(
    [Field(1, Max = ProtocolLimits.GroupsMax - 1)] int Group,
    [Field(2)] VsrStatus Status,
    [Field(3)] long View,
    [Field(4)] NodeId Primary,
    [Field(5)] bool IsPrimary,
    [Field(6)] bool HasLease,
    [Field(7)] long Commit,
    [Field(8)] long Op,
    [Field(9, Min = 1)] long Life);
