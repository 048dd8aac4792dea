using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>A slot of a job under one epoch. Each assignment to a datacenter has its own epoch.</summary>
[Encoded]
public readonly partial record struct SlotKey(
    [Field(1)] JobId Job,
    [Field(2, Max = JobLimits.DatacentersMax - 1)] int Slot,
    [Field(3, Max = JobLimits.EpochMax)] int Epoch) : IComparable<SlotKey>
{
    public int CompareTo(SlotKey other)
    {
        var order = Job.CompareTo(other.Job);
        if (order == 0) order = Slot.CompareTo(other.Slot);
        return order != 0 ? order : Epoch.CompareTo(other.Epoch);
    }

    public static bool operator <(SlotKey a, SlotKey b) => a.CompareTo(b) < 0;

    public static bool operator >(SlotKey a, SlotKey b) => a.CompareTo(b) > 0;

    public static bool operator <=(SlotKey a, SlotKey b) => a.CompareTo(b) <= 0;

    public static bool operator >=(SlotKey a, SlotKey b) => a.CompareTo(b) >= 0;

    public override string ToString() => $"{Job}/{Slot}.{Epoch}";

    public void AddTo(ref Fingerprint fingerprint)
    {
        Job.AddTo(ref fingerprint);
        fingerprint.Add((long)Slot);
        fingerprint.Add((long)Epoch);
    }

    /// <summary>The same on every machine.</summary>
    public ulong Hash()
    {
        var fingerprint = new Fingerprint();
        AddTo(ref fingerprint);
        return fingerprint.Value;
    }
}

/// <summary>An attempt to run a workflow of a slot. <paramref name="Workflow"/> is its index in the job;
/// attempts count from 1.</summary>
[Encoded]
public readonly partial record struct AttemptKey(
    [Field(1)] SlotKey Slot,
    [Field(2, Max = JobLimits.WorkflowsMax - 1)] int Workflow,
    [Field(3, Min = 1, Max = JobLimits.AttemptMax)] int Attempt) : IComparable<AttemptKey>
{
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
