using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>Free cores of a datacenter that a workflow of a waiting job is about to get.</summary>
/// <param name="Cores">On each of the workers.</param>
[Encoded]
public readonly partial record struct CoreBid(
    [Field(1, Max = FieldLimits.NameLengthMax)] string Datacenter,
    [Field(2, Min = long.MinValue)] WallTime Submitted,
    [Field(3, Min = 1, Max = CoreBid.CoresMax)] int Cores,
    [Field(4, Min = 1, Max = CoreBid.WorkersMax)] int Workers)
{
    /// <summary>Limit for the bids in one message.</summary>
    public const int CountMax = 1024;

    /// <summary>Of one workflow.</summary>
    public const int CoresMax = 4096;

    /// <summary>Of one datacenter.</summary>
    public const int WorkersMax = 1_000_000;
}
