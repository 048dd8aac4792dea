using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>A workflow in a slot, which reports its latencies.</summary>
public readonly record struct LatencyOwner(JobId Job, int Slot, int Epoch, int Workflow)
    : IComparable<LatencyOwner>, IHashed
{
    public ulong Hash => unchecked(
        Rng.Mix(Job.Hash ^ (ulong)Slot) ^ Rng.Mix(((ulong)Epoch << 32) ^ (ulong)Workflow));

    public int CompareTo(LatencyOwner other) =>
        Job != other.Job ? Job.CompareTo(other.Job)
        : Slot != other.Slot ? Slot.CompareTo(other.Slot)
        : Epoch != other.Epoch ? Epoch.CompareTo(other.Epoch)
        : Workflow.CompareTo(other.Workflow);

    public static bool operator <(LatencyOwner a, LatencyOwner b) => a.CompareTo(b) < 0;

    public static bool operator >(LatencyOwner a, LatencyOwner b) => a.CompareTo(b) > 0;

    public static bool operator <=(LatencyOwner a, LatencyOwner b) => a.CompareTo(b) <= 0;

    public static bool operator >=(LatencyOwner a, LatencyOwner b) => a.CompareTo(b) >= 0;
}
