using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Kernel.Ids;

/// <summary>An attempt to run a workflow of a slot. <paramref name="Workflow"/> is its index in the job;
/// attempts count from 1.</summary>
[Encoded]
public readonly partial record struct AttemptKey(
    [Field(1)] SlotKey Slot,
    [Field(2, Max = AttemptKey.WorkflowsMax - 1)] int Workflow,
    [Field(3, Min = 1, Max = AttemptKey.AttemptMax)] int Attempt) : IComparable<AttemptKey>
{
    public const int WorkflowsMax = 256;
    public const int AttemptMax = 1_000_000;

    public int CompareTo(AttemptKey other)
    {
        var order = Slot.CompareTo(other.Slot);
        if (order == 0) order = Workflow.CompareTo(other.Workflow);
        return order != 0 ? order : Attempt.CompareTo(other.Attempt);
    }

    public static bool operator <(AttemptKey a, AttemptKey b) => a.CompareTo(b) < 0;

    public static bool operator >(AttemptKey a, AttemptKey b) => a.CompareTo(b) > 0;

    public static bool operator <=(AttemptKey a, AttemptKey b) => a.CompareTo(b) <= 0;

    public static bool operator >=(AttemptKey a, AttemptKey b) => a.CompareTo(b) >= 0;

    public override string ToString() => $"{Slot}/w{Workflow}#{Attempt}";

    public void AddTo(ref Fingerprint fingerprint)
    {
        Slot.AddTo(ref fingerprint);
        fingerprint.Add((long)Workflow);
        fingerprint.Add((long)Attempt);
    }
}
