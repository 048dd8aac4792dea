using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>One of the parts that a job's datacenters make. It stays the same when it moves.</summary>
/// <remarks>The users and runs of a total are numbered, and each number belongs to one part: the first part
/// takes its share of all numbers, the second one its share of the rest, and so on. So the parts add up
/// exactly at every level of a stage, and their runs take turns.</remarks>
/// <param name="Weights">Of all parts of a total; empty if each part is the whole load.</param>
[Encoded]
public sealed partial record LoadPart(
    [Field(1, Max = JobLimits.DatacentersMax - 1)] int Index,
    [Field(2, CountMax = JobLimits.DatacentersMax, Min = 1, Max = LoadPart.WeightMax)]
    IReadOnlyList<int> Weights)
{
    private const int WeightMax = JobLimits.MillionthsMax * JobLimits.DatacentersMax;

    /// <summary>Whether it goes on elsewhere if its datacenter is lost. It then runs only while the gates
    /// confirm it.</summary>
    [Field(3)]
    public bool MayMove { get; init; }

    /// <summary>Whether it comes from a lost datacenter.</summary>
    [Field(4)]
    public bool HasMoved { get; init; }

    public bool IsOfTotal => Weights.Count > 0;

    /// <summary>How many of the first <paramref name="all"/> numbers it has.</summary>
    public long Of(long all)
    {
        if (!IsOfTotal) return all;
        var left = WeightFrom(0);
        for (var part = 0; ; left -= Weights[part++])
        {
            var taken = (long)((((Int128)all * Weights[part]) + left - 1) / left);
            if (part == Index) return taken;
            all -= taken;
        }
    }

    /// <summary>The number in the total of its n-th, from 0.</summary>
    public long NumberOf(long own)
    {
        if (!IsOfTotal) return own;
        var left = WeightFrom(Index);
        var number = (Int128)own * left / Weights[Index];
        for (var part = Index - 1; part >= 0; left += Weights[part--])
            number = (((number + 1) * (left + Weights[part])) - 1) / left;
        return (long)number;
    }

    private long WeightFrom(int first)
    {
        var sum = 0L;
        for (var part = first; part < Weights.Count; part++) sum += Weights[part];
        return sum;
    }

    private void AfterRead(ref FieldReader reader)
    {
        if (IsOfTotal && Index >= Weights.Count) reader.Fail($"part {Index} has no weight");
    }
}
