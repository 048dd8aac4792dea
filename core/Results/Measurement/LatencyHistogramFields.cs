using System.Collections.Immutable;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>Encodes a histogram: the lowest and highest latency in nanoseconds, then the distance from the
/// last bucket and the count for each bucket.</summary>
public static class LatencyHistogramFields
{
    private static readonly int BytesMax = HistogramBuckets.Count * 2 * Varint.BytesMax;

    public static void Write(FieldWriter writer, LatencyHistogram histogram)
    {
        writer.Number(1, histogram.Min.Nanoseconds);
        writer.Number(2, histogram.Max.Nanoseconds);
        var mark = writer.Begin(3);
        var last = -1;
        foreach (var bucket in histogram.Buckets)
        {
            writer.Packed((ulong)(bucket.Index - last));
            writer.Packed((ulong)bucket.Count);
            last = bucket.Index;
        }

        writer.End(mark);
    }

    public static LatencyHistogram? Read(ref FieldReader reader)
    {
        long min = 0, max = 0;
        ImmutableArray<HistogramBucket> buckets = [];
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: min = reader.Number("min", 0, HistogramBuckets.LatencyMax); break;
                case 2: max = reader.Number("max", 0, HistogramBuckets.LatencyMax); break;
                case 3: buckets = ReadBuckets(ref reader); break;
                default: break;
            }
        }

        reader.Require(1, "min");
        reader.Require(2, "max");
        reader.Require(3, "buckets");
        if (reader.Fault is not null) return null;
        if (LatencyHistogram.TryCreate(buckets, new Duration(min), new Duration(max), out var histogram))
            return histogram;
        reader.Fail("buckets, min and max contradict each other");
        return null;
    }

    private static ImmutableArray<HistogramBucket> ReadBuckets(ref FieldReader reader)
    {
        var rest = reader.Bytes("buckets", BytesMax);
        // Each number ends with a byte below 128. A builder of the exact size needs no copy.
        var numbers = 0;
        foreach (var one in rest) numbers += 1 - (one >> 7);
        var buckets = ImmutableArray.CreateBuilder<HistogramBucket>(
            Math.Min(numbers / 2, HistogramBuckets.Count));
        var last = -1;
        while (!rest.IsEmpty)
        {
            if (!Varint.TryRead(ref rest, out var step) || !Varint.TryRead(ref rest, out var count))
            {
                reader.Fail("buckets are cut off");
                return [];
            }

            if (step >= (ulong)(HistogramBuckets.Count - last) || count > long.MaxValue)
            {
                reader.Fail($"buckets hold a step of {step} and a count of {count}");
                return [];
            }

            last += (int)step;
            buckets.Add(new HistogramBucket(last, (long)count));
        }

        return buckets.DrainToImmutable();
    }
}
