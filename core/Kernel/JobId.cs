using System.Globalization;
using System.Runtime.InteropServices;

namespace Hyperscale.Det.Kernel;

/// <summary>Identifies a job by its ledger group and the op that created it. Needs no coordination.</summary>
/// <remarks>It is packed into 12 bytes, because a gate has it many times for each job.</remarks>
[StructLayout(LayoutKind.Sequential, Pack = 4)]
public readonly record struct JobId(int Group, long Op) : IComparable<JobId>, IHashed
{
    /// <summary>The highest group number.</summary>
    public const int GroupMax = (1 << 20) - 1;

    /// <inheritdoc/>
    public ulong Hash => unchecked(Rng.Mix(Rng.Mix((ulong)Group) ^ (ulong)Op));

    public int CompareTo(JobId other) =>
        Group != other.Group ? Group.CompareTo(other.Group) : Op.CompareTo(other.Op);

    public static bool operator <(JobId a, JobId b) => a.CompareTo(b) < 0;

    public static bool operator >(JobId a, JobId b) => a.CompareTo(b) > 0;

    public static bool operator <=(JobId a, JobId b) => a.CompareTo(b) <= 0;

    public static bool operator >=(JobId a, JobId b) => a.CompareTo(b) >= 0;

    /// <summary>The text form <c>group-op</c>, with leading zeros so that texts sort like values.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Group:D3}-{Op:D10}");

    public static bool TryParse(string? text, out JobId id)
    {
        id = default;
        var dash = text?.IndexOf('-', StringComparison.Ordinal) ?? -1;
        if (dash <= 0 || text!.Length > 32) return false;
        var (left, right) = (text[..dash], text[(dash + 1)..]);
        if (!int.TryParse(left, NumberStyles.None, CultureInfo.InvariantCulture, out var group)) return false;
        if (!long.TryParse(right, NumberStyles.None, CultureInfo.InvariantCulture, out var op)) return false;
        id = new JobId(group, op);
        return true;
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add((long)Group);
        fingerprint.Add(Op);
    }
}
