using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>A datacenter's refusal of a slot.</summary>
[Encoded]
public sealed partial record SlotRefusal(
    [Field(1, Presence.Written, Max = JobLimits.NameLengthMax)] string Datacenter,
    [Field(2, Presence.Written, Max = JobLimits.ReasonLengthMax)] string Reason);
