using System.Collections.Immutable;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>The errors of one kind in a <see cref="Timeline"/>.</summary>
/// <param name="Counts">One for each interval.</param>
[Fingerprinted]
public sealed partial record TimelineErrors(string Kind, ImmutableArray<long> Counts)
{
    public const int KindsMax = 32;

    public const int KindLengthMax = 128;

    /// <summary>Stands for the kinds beyond <see cref="KindsMax"/>.</summary>
    public const string OtherKind = "other";

    /// <summary>Adds up counts of the same intervals. The first kinds by name stay and the rest is summed, so
    /// the order of the parts does not matter.</summary>
    internal static ImmutableArray<TimelineErrors> Sum(IEnumerable<TimelineErrors> parts)
    {
        var sums = new SortedMap<string, long[]>();
        var named = 0;
        foreach (var (kind, counts) in parts.OrderBy(part => part.Kind, StringComparer.Ordinal))
        {
            var stays = sums.ContainsKey(kind) || (kind != OtherKind && ++named < KindsMax);
            var name = stays ? kind : OtherKind;
            var sum = sums.GetValueOrDefault(name) ?? (sums[name] = new long[counts.Length]);
            for (var i = 0; i < sum.Length; i++) sum[i] += counts[i];
        }

        return [.. sums.Select(sum => new TimelineErrors(sum.Key, [.. sum.Value]))];
    }
}
