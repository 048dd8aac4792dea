using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>Limits for reported capacity.</summary>
public static class CapacityLimits
{
    /// <summary>Cores of a datacenter, or workflows that wait for them.</summary>
    public const int CoresMax = 1 << 26;

    /// <summary>Steps of a freeing schedule.</summary>
    public const int StepsMax = 32;

    /// <summary>Managers whose reports a gate keeps.</summary>
    public const int ManagersMax = 10_000;

    /// <summary>Debits that a gate sends to the others, each for one manager and heartbeat.</summary>
    public const int SharesMax = 4096;

    public const int NameLengthMax = 128;

    /// <summary>Longer waits are reported as ten years.</summary>
    public static readonly Duration WaitMax = Duration.FromMilliseconds(WaitMsMax);

    public const long WaitMsMax = 10L * 366 * 24 * 3600 * 1000;

    /// <summary>The largest reported sum of durations or core-seconds.</summary>
    public const long SecondsMax = 1L << 56;
}
