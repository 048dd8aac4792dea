using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>Free cores of a datacenter that a workflow of a waiting job is about to get.</summary>
/// <param name="Cores">On each of the workers.</param>
[Encoded]
public readonly partial record struct CoreBid(
    [Field(1, Max = JobLimits.NameLengthMax)] string Datacenter,
    [Field(2, Min = long.MinValue)] WallTime Submitted,
    [Field(3, Min = 1, Max = JobLimits.CoresMax)] int Cores,
    [Field(4, Min = 1, Max = ProtocolLimits.WorkersMax)] int Workers)
{
    /// <summary>Limit for the bids in one message.</summary>
    public const int CountMax = 1024;

    public CoreNeed Need => new(Cores, Workers);

    public static IEnumerable<CoreBid> For(
        string datacenter, WallTime submitted, IEnumerable<CoreNeed> needs) =>
        needs.Select(need => new CoreBid(datacenter, submitted, need.Cores, need.Workers));
}
