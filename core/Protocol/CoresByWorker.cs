using Hyperscale.Det.Capacity;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>How many workers of a datacenter have how many cores. Tells where the parts of a workflow find a
/// worker each.</summary>
/// <param name="Sizes">Largest first. The last one stands for all smaller workers.</param>
public sealed record CoresByWorker(IReadOnlyList<CoresByWorker.Size> Sizes)
{
    public const int SizesMax = 32;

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
        Sizes.SelectMany(size => Enumerable.Repeat(size.Cores, size.Workers)).Take(ProtocolLimits.WorkersMax);

    /// <summary>How many workers have at least this many cores.</summary>
    public int CountWith(int cores) => Sizes.Where(size => size.Cores >= cores).Sum(size => size.Workers);

    public static void Write(FieldWriter writer, CoresByWorker told)
    {
        foreach (var size in told.Sizes) writer.Nested(1, size, Write);
    }

    public static CoresByWorker? Read(ref FieldReader reader)
    {
        var sizes = new List<Size>();
        while (reader.Next(out var field))
            if (field == 1) reader.Element("sizes", sizes, SizesMax, ReadSize);
        return reader.Fault is null ? new CoresByWorker(sizes) : null;
    }

    private static void Write(FieldWriter writer, Size size)
    {
        writer.Number(1, size.Cores);
        writer.Number(2, size.Workers);
    }

    private static Size ReadSize(ref FieldReader reader)
    {
        var size = default(Size);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1:
                    size = size with { Cores = reader.Integer("cores", 1, CapacityLimits.CoresMax) };
                    break;
                case 2:
                    size = size with { Workers = reader.Integer("workers", 1, ProtocolLimits.WorkersMax) };
                    break;
                default: break;
            }
        }

        reader.Require(1, "cores");
        reader.Require(2, "workers");
        return size;
    }

    /// <summary>Some workers with equally many cores.</summary>
    public readonly record struct Size(int Cores, int Workers);
}
