using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>The datacenters that one gate would give a job. Gates can differ, because their round trips
/// do.</summary>
[Encoded]
public sealed partial record GateChoice(
    [Field(1, Max = NodeId.LengthMax)] string Gate,
    [Field(2, CountMax = JobLimits.DatacentersMax, Max = JobLimits.NameLengthMax)]
    IReadOnlyList<string> Datacenters);
