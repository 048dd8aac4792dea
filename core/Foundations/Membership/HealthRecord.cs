using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Membership;

/// <summary>A node's health in a few bytes.</summary>
/// <param name="CpuPermille">Pressure, 0 to 1000.</param>
/// <param name="MemoryPermille">Pressure, 0 to 1000.</param>
/// <param name="Age">Age when it was sent. Only the receiver's clock is used.</param>
[Encoded]
public sealed partial record HealthRecord(
    [Field(1)] NodeId Node,
    [Field(2)] StateVersion Version,
    [Field(3, Max = 1000)] int CpuPermille,
    [Field(4, Max = 1000)] int MemoryPermille,
    [Field(5, Max = HealthRecord.AgeMsMax, InMilliseconds = true, IsClipped = true)] Duration Age)
{
    public const long AgeMsMax = 3_600_000;

    /// <summary>How many workers a manager has heard lately; null for a gate.</summary>
    [Field(6, Max = ushort.MaxValue, IsClipped = true)]
    public int? WorkersHeard { get; init; }

    /// <summary>Whether most gates answer a manager.</summary>
    [Field(7)]
    public bool ReachesGates { get; init; }

    /// <summary>The higher pressure of the two, 0 to 1.</summary>
    public double WorstPressure => Math.Max(CpuPermille, MemoryPermille) / 1000.0;

    public static int Permille(double pressure) => (int)Math.Round(Math.Clamp(pressure, 0, 1) * 1000);

    /// <summary>The most bytes that a record can take.</summary>
    public static int BytesMaxOf(HealthRecord record) =>
        // Tag and length; the name; the version's two numbers; two pressures; the age; the reach.
        2 + 2 + record.Node.Name.Length + 2 + 1 + 5 + 1 + Varint.BytesMax + 3 + 3 + 1 + 4
        + (record.WorkersHeard is null ? 0 : 4 + 2);
}
