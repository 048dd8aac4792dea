namespace Hyperscale.Det.Kernel;

/// <summary>A slot of a job, in any datacenter.</summary>
internal readonly record struct SlotId(JobId Job, int Slot) : IComparable<SlotId>, IHashed
{
    public ulong Hash => unchecked(Rng.Mix(Job.Hash ^ (ulong)Slot));

    public int CompareTo(SlotId other)
    {
        var order = Job.CompareTo(other.Job);
        return order != 0 ? order : Slot.CompareTo(other.Slot);
    }
}
