using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>A part on the clock of a gate.</summary>
[Fingerprinted]
internal sealed partial record EndedPart(JobPart Part, Instant Ended)
{
    public string Target { get; } = RequestName.TargetOf(Part.Worst.Request);

    public string Datacenter => Part.Datacenter;

    public long Work => Part.Work;

    public Instant Began => Ended - Part.Length;
}

/// <summary>The last parts of each work in each datacenter, and what they prove.</summary>
/// <remarks>One bad part proves nothing: the build may be red, or a token may have expired.</remarks>
[Fingerprinted]
internal sealed partial class RecentParts
{
    /// <summary>Reports are some time on their way, so times that differ by less are the same.</summary>
    public static readonly Duration Blur = Duration.FromSeconds(2);

    // The longer two bad parts are apart, the likelier are two red builds.
    private static readonly Duration KeptFor = Duration.FromMinutes(180);

    private const int PartsOfPlaceMax = 4;
    private const int BadInARowMin = 3;

    // In the order of their ends.
    private readonly SortedMap<long, List<EndedPart>> _works = [];

    public int WorkCount => _works.Count;

    /// <summary>False if the part is known, or too old to keep.</summary>
    public bool Add(EndedPart part, Instant now)
    {
        var parts = List(part.Work, now);
        var samePlace = parts.FindAll(known => known.Datacenter == part.Datacenter);
        if (now - part.Ended >= KeptFor || samePlace.Exists(known => known.Part.Job == part.Part.Job))
            return false;
        if (samePlace.Count == PartsOfPlaceMax)
        {
            if (part.Ended <= samePlace[0].Ended + Blur && part.Ended < samePlace[^1].Ended) return false;
            parts.Remove(samePlace[0]);
        }

        parts.Insert(parts.FindLastIndex(known => known.Ended <= part.Ended) + 1, part);
        _works[part.Work] = parts;
        if (_works.Count > SloLimits.WorksMax) _works.Remove(_works.MinBy(work => work.Value[^1].Ended).Key);
        return true;
    }

    public IEnumerable<EndedPart> ListAll(Instant now) =>
        _works.Values.SelectMany(parts => parts).Where(part => now - part.Ended < KeptFor);

    public EndedPart? FindLast(long work, string datacenter) =>
        _works.GetValueOrDefault(work)?.FindLast(part => part.Datacenter == datacenter);

    /// <summary>The bad parts that this new one may have turned into findings, and that are findings.
    /// </summary>
    public List<EndedPart> ListProven(EndedPart added, Instant now)
    {
        IEnumerable<EndedPart> related = added.Part.IsBad ? [added, .. ListStreak(added, now)] : [added];
        return
        [
            .. from work in related.Select(part => part.Work).Distinct()
               from place in List(work, now).GroupBy(part => part.Datacenter)
               let last = place.Last()
               where last.Part.IsBad && IsProven(last, now)
               select last,
        ];
    }

    private bool IsProven(EndedPart bad, Instant now)
    {
        var fault = bad.Part.Grade;
        var elsewhere = List(bad.Work, now).FindAll(part => part.Datacenter != bad.Datacenter);
        var better = elsewhere.FindAll(
            good => good.Part.IsClearlyBetterThan(bad.Part) && !HasFaultSince(good, fault, elsewhere));
        if (better.Count == 0 || HadGoodNeighbour(bad, now)) return false;
        if (better.Exists(good => MetSameTarget(bad, good))) return true;

        var streak = ListStreak(bad, now);
        if (!streak.Contains(bad)) return false;
        var first = streak.Min(part => part.Began);
        var last = streak.Max(part => part.Began);
        if (better.Exists(good => first < good.Began && good.Began < last)) return true;

        // While all other datacenters are full, no job runs there in between.
        return streak.Count(part => part.Work == bad.Work) >= BadInARowMin
            && better[^1] == elsewhere[^1] && better[^1].Began < last;
    }

    /// <summary>Whether the datacenter of a good part has had the fault too, beside that part or after it.
    /// A target at its limit lets a job pass now and then, wherever it runs.</summary>
    private static bool HasFaultSince(EndedPart good, PartGrade fault, List<EndedPart> parts) =>
        parts.Where(other => other.Datacenter == good.Datacenter)
            .Any(other => other.Part.Grade >= fault && other.Ended > good.Began);

    /// <summary>Whether another job got through to the same target from there at the same time. Many targets
    /// limit the rate of each address, so two jobs can fail each other.</summary>
    private bool HadGoodNeighbour(EndedPart bad, Instant now) => bad.Part.Grade == PartGrade.Failing
        && ListAll(now)
            .Where(other => other.Datacenter == bad.Datacenter && other.Part.Targets.Contains(bad.Target))
            .Where(other => other.Began + Blur < bad.Ended && bad.Began + Blur < other.Ended)
            .Any(other => other.Part.IsFreeOf(PartGrade.Failing));

    /// <summary>Two jobs can have different tokens, so they prove only that a datacenter is slow.</summary>
    private static bool MetSameTarget(EndedPart bad, EndedPart good) => bad.Part.Job == good.Part.Job
        || (bad.Part.Grade == PartGrade.Slow && BeganTogether(bad, good));

    // Two very short jobs may have run one after the other.
    private static bool BeganTogether(EndedPart one, EndedPart other)
    {
        var apart = Instant.Later(one.Began, other.Began) - Instant.Sooner(one.Began, other.Began);
        return apart <= Duration.Shorter(Blur, Duration.Shorter(one.Part.Length, other.Part.Length) / 4);
    }

    /// <summary>The parts with this fault, on this target and in this datacenter, since the last good one.
    /// </summary>
    private List<EndedPart> ListStreak(EndedPart bad, Instant now)
    {
        var fault = bad.Part.Grade;
        var there = ListAll(now).Where(part => part.Datacenter == bad.Datacenter).ToList();
        // A script that did not start has told no target.
        var lastGood = there.Where(part => part.Work == bad.Work || part.Part.Targets.Contains(bad.Target))
            .Where(part => part.Part.IsFreeOf(fault))
            .Max(part => (Instant?)part.Ended);
        return there.FindAll(
            part => part.Part.Grade == fault && part.Target == bad.Target && !(part.Ended <= lastGood));
    }

    private List<EndedPart> List(long work, Instant now) =>
        _works.GetValueOrDefault(work)?.FindAll(part => now - part.Ended < KeptFor) ?? [];
}
