using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>A datacenter's name with its hash for fast lookups; ordered by ordinal comparison.</summary>
[Fingerprinted]
public readonly partial record struct DatacenterName : IComparable<DatacenterName>, IHashed
{
    private readonly string? _text;

    internal static void Write(FieldWriter writer, int field, DatacenterName name) =>
        writer.Text(field, name.Text);

    internal static DatacenterName Read(ref FieldReader reader, string name) =>
        Of(reader.Text(name, CapacityLimits.NameLengthMax));

    private DatacenterName(string text)
    {
        _text = text;
        Hash = Rng.Mix(Rng.HashText(text));
    }

    public string Text => _text ?? "";

    /// <inheritdoc/>
    public ulong Hash { get; }

    public static DatacenterName Of(string text) => new(text);

    public bool Equals(DatacenterName other) =>
        Hash == other.Hash && string.Equals(Text, other.Text, StringComparison.Ordinal);

    public override int GetHashCode() => unchecked((int)Hash);

    public int CompareTo(DatacenterName other) => string.CompareOrdinal(Text, other.Text);

    public static bool operator <(DatacenterName a, DatacenterName b) => a.CompareTo(b) < 0;

    public static bool operator >(DatacenterName a, DatacenterName b) => a.CompareTo(b) > 0;

    public static bool operator <=(DatacenterName a, DatacenterName b) => a.CompareTo(b) <= 0;

    public static bool operator >=(DatacenterName a, DatacenterName b) => a.CompareTo(b) >= 0;

    public override string ToString() => Text;
}
