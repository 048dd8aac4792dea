using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>How many workers of a datacenter have how many cores. Tells where the parts of a workflow find a
/// worker each.</summary>
/// <param name="Sizes">Largest first. The last one stands for all smaller workers.</param>
[Encoded]
public sealed partial record CoresByWorker(
    [Field(1, CountMax = CoresByWorker.SizesMax)] IReadOnlyList<CoresByWorker.Size> Sizes)
{
    public const int SizesMax = 32;

    public int Total =>
        (int)Math.Min(Sizes.Sum(size => (long)size.Cores * size.Workers), CapacityLimits.CoresMax);

    /// <param name="cores">One number for each worker. Workers without cores are left out.</param>
    public static CoresByWorker Of(IEnumerable<int> cores)
    {
        var sizes = cores.Where(count => count > 0).GroupBy(count => count)
            .OrderByDescending(size => size.Key).Select(size => new Size(size.Key, size.Count())).ToList();
        if (sizes.Count <= SizesMax) return new CoresByWorker(sizes);
        var rest = sizes[(SizesMax - 1)..];
        var last = new Size(rest[^1].Cores, rest.Sum(size => size.Workers));
        return new CoresByWorker([.. sizes[..(SizesMax - 1)], last]);
    }

    /// <summary>One number for each worker, largest first.</summary>
    public IEnumerable<int> Each() =>
        Sizes.SelectMany(size => Enumerable.Repeat(size.Cores, size.Workers)).Take(CoreBid.WorkersMax);

    /// <summary>How many workers have at least this many cores.</summary>
    public int CountWith(int cores) => Sizes.Where(size => size.Cores >= cores).Sum(size => size.Workers);

    /// <summary>Whether each of the other's workers has its match here.</summary>
    public bool Covers(CoresByWorker other) =>
        other.Sizes.All(size => CountWith(size.Cores) >= other.CountWith(size.Cores));

    /// <summary>Some workers with equally many cores.</summary>
    [Encoded]
    public readonly partial record struct Size(
        [Field(1, Min = 1, Max = CapacityLimits.CoresMax)] int Cores,
        [Field(2, Min = 1, Max = CoreBid.WorkersMax)] int Workers);
}
