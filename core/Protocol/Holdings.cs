using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>The ledger groups in which a node could stand in for a member that stops.</summary>
[Encoded]
public sealed partial record Holdings(
    [Field(1, CountMax = ProtocolLimits.GroupsMax)] IReadOnlyList<HeldGroup> Groups);

/// <param name="Op">Its disk has the entries up to this one, and the files that they name.</param>
[Encoded]
public readonly partial record struct HeldGroup(
    [Field(1, Max = ProtocolLimits.GroupsMax - 1)] int Group, [Field(2)] long Op);
