using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>How long a slot may still run if no gate answers its datacenter.</summary>
/// <remarks>The leading manager stops the slot then. Workers know the time too, so that a change of leader
/// does not prolong it.</remarks>
[Encoded]
public readonly partial record struct SlotTerm(
    [Field(1)] SlotKey Slot,
    [Field(2, Max = JobLimits.NanosecondsMax, IsClipped = true)] Duration Left);
