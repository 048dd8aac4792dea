using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>How long a slot without a datacenter waits before the gate tries again.</summary>
internal static class PlacementBackoff
{
    public static readonly Duration Min = Duration.FromSeconds(1);
    public static readonly Duration Max = Duration.FromSeconds(16);

    /// <summary>The pause doubles with each assignment of the slot.</summary>
    public static Duration AfterRefusal(int epoch) =>
        Duration.Shorter(Min * (1L << Math.Clamp(epoch - 1, 0, 10)), Max);

    /// <summary>The pause grows with the job's age, because a cluster that just starts soon has
    /// workers.</summary>
    public static Duration WithoutCandidate(Duration age) => Duration.Shorter(Duration.Longer(age, Min), Max);
}
