using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Log;

/// <summary>All machines of a world have the same clocks.</summary>
internal static class WorldClock
{
    /// <summary>When a world begins. A generator takes an instant of 0 for none.</summary>
    public static readonly Instant Start = new(1_000_000_000);

    // 2026-03-02T10:00:00Z
    private static readonly WallTime AtZero = new(1_772_445_600_000);

    public static WallTime WallAt(Instant instant) => AtZero + (instant - Instant.Zero);
}
