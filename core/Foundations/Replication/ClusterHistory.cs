using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>The identity of the gates, or of a datacenter's managers: the mark that each of them has drawn at
/// its very first start.</summary>
/// <remarks>Marks are only ever added, so nobody needs to agree on anything first. Any two quorums have a
/// member in common. So if <c>init</c> has made a quorum anew, one of its marks differs.</remarks>
/// <param name="Members">In the order of the topology; 0 for a mark that is not known.</param>
/// <param name="Gates">At managers: the marks of the gates whose jobs they have run.</param>
[Encoded]
public sealed partial record ClusterHistory(
    [Field(1, CountMax = ClusterHistory.MarksMax)] IReadOnlyList<long> Members,
    [Field(2, CountMax = ClusterHistory.MarksMax)] IReadOnlyList<long> Gates)
{
    internal const int MarksMax = 4096;

    public static readonly ClusterHistory None = new([], []);

    public static ClusterHistory Of(int member, long mark) => new([.. new long[member], mark], []);

    /// <summary>The places at which both have a mark, and not the same.</summary>
    public static IEnumerable<int> Compare(IReadOnlyList<long> one, IReadOnlyList<long> other) =>
        Enumerable.Range(0, Math.Min(one.Count, other.Count))
            .Where(place => one[place] != other[place] && one[place] != 0 && other[place] != 0);

    public bool Contradicts(ClusterHistory? other) =>
        other is not null && !Equals(other) && Compare(Members, other.Members).Any();

    /// <summary>Whether it contradicts the other one, and its first mark that differs is newer.</summary>
    public bool IsLaterThan(ClusterHistory other) =>
        Compare(Members, other.Members).Take(1).Any(place => Members[place] > other.Members[place]);

    /// <summary>Adds the marks that only the other one has.</summary>
    public ClusterHistory Merge(ClusterHistory? other) =>
        other is null || Equals(other) ? this : new(Merge(Members, other.Members), Merge(Gates, other.Gates));

    public bool Equals(ClusterHistory? other) =>
        other is not null && Members.SequenceEqual(other.Members) && Gates.SequenceEqual(other.Gates);

    public override int GetHashCode() => Members.Count;

    public override string ToString() => string.Join('/', Members.Select(mark => $"{mark & 0xFFFF:x}"));

    private static long[] Merge(IReadOnlyList<long> own, IReadOnlyList<long> told) =>
    [
        .. Enumerable.Range(0, Math.Max(own.Count, told.Count)).Select(place =>
            own.ElementAtOrDefault(place) is not 0 and var mark ? mark : told.ElementAtOrDefault(place)),
    ];
}
