using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Kernel.Ids;

/// <summary>A slot of a job under one epoch. Each assignment to a datacenter has its own epoch.</summary>
[Encoded]
public readonly partial record struct SlotKey(
    [Field(1)] JobId Job,
    [Field(2, Max = SlotKey.SlotsMax - 1)] int Slot,
    [Field(3, Max = SlotKey.EpochMax)] int Epoch) : IComparable<SlotKey>
{
    public const int SlotsMax = 64;
    public const int EpochMax = 1_000_000;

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
