using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>Cores that a gate dispatched to a manager between two of its heartbeats.</summary>
/// <param name="View">View of the manager's newest heartbeat at the dispatch. The same holds for
/// <paramref name="Incarnation"/> and <paramref name="Version"/>.</param>
[Encoded]
public readonly partial record struct DebitShare(
    [Field(1)] DatacenterName Datacenter,
    [Field(2)] NodeId Manager,
    [Field(3)] long View,
    [Field(4)] long Incarnation,
    [Field(5)] long Version,
    [Field(6, Min = 1, Max = CapacityLimits.CoresMax)] long Cores);

/// <summary>All debits of a gate. A later report replaces an earlier one, so repeated or late reports do no
/// harm.</summary>
/// <param name="Incarnation">Rises with every start of the gate.</param>
/// <param name="Revision">Rises with every change within one start.</param>
[Encoded]
public sealed partial record DebitReport(
    [Field(1)] NodeId Gate,
    [Field(2)] long Incarnation,
    [Field(3)] long Revision,
    [Field(4, CountMax = CapacityLimits.SharesMax)] IReadOnlyList<DebitShare> Shares);
