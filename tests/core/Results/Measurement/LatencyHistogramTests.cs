using System.Collections.Immutable;
using CsCheck;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Waits;
using Hyperscale.Det.Tests.Core.Kernel.Wire;

namespace Hyperscale.Det.Tests.Core.Results.Measurement;

public sealed class LatencyHistogramTests
{
    private static readonly int[] Ranks = [1, 500_000, 750_000, 900_000, 950_000, 990_000, 999_000, 999_999];

    // From a microsecond to an hour, each order of magnitude as likely as the others.
    private static readonly Gen<long> Nanoseconds =
        Gen.Double[3, 12.5].Select(exponent => (long)Math.Pow(10, exponent));

    [Fact]
    public void Every_quantile_is_within_half_a_percent_of_the_latency_of_its_rank() =>
        Nanoseconds.Array[1, 300].Sample(latencies =>
        {
            var histogram = Of(latencies);
            Array.Sort(latencies);
            foreach (var rank in Ranks)
            {
                var exact = latencies[(int)Math.Ceiling((double)latencies.Length * rank / 1_000_000) - 1];
                var told = histogram.Quantile(rank).Nanoseconds;
                Assert.InRange(Math.Abs(told - exact), 0, exact * 0.005);
            }
        });

    [Fact]
    public void A_percentile_never_lies_in_a_gap_between_fast_and_slow()
    {
        // 52 of 1,000 are slow, so the 95th percentile is one of them.
        var histogram = LatencyHistogram.From([(200, 948), (1_500_000, 52)]);

        Assert.InRange(histogram.Quantile(950_000).Nanoseconds, 1_492_500_000, 1_507_500_000);
        Assert.InRange(histogram.Quantile(948_000).Nanoseconds, 199_000, 201_000);
    }

    [Fact]
    public void Merging_gives_the_same_in_whatever_order_and_as_if_all_had_been_recorded_together() =>
        Nanoseconds.Array[0, 50].Array[1, 8].Sample(workers =>
        {
            var together = Of([.. workers.SelectMany(latencies => latencies)]);
            var forwards = workers.Select(Of).Aggregate((a, b) => a.Merge(b));
            var backwards = workers.Reverse().Select(Of).Aggregate((a, b) => b.Merge(a));

            Assert.Equal(BytesOf(together), BytesOf(forwards));
            Assert.Equal(BytesOf(together), BytesOf(backwards));
        });

    [Fact]
    public void What_was_written_reads_as_it_was() =>
        Nanoseconds.Array[1, 200].Sample(latencies =>
        {
            var histogram = Of(latencies);
            var reader = new FieldReader(BytesOf(histogram));

            var back = LatencyHistogramFields.Read(ref reader);

            Assert.Null(reader.Fault);
            Assert.Equal((histogram.Count, histogram.Min, histogram.Max), (back!.Count, back.Min, back.Max));
            Assert.Equal(histogram.Buckets, back.Buckets);
        });

    [Fact]
    public void Any_bytes_are_read_or_refused_with_a_fault() =>
        Gen.Byte.Array[0, 60].Sample(bytes =>
        {
            var reader = new FieldReader(bytes);
            var histogram = LatencyHistogramFields.Read(ref reader);

            Assert.Equal(reader.Fault is not null, histogram is null);
        });

    [Theory]
    [InlineData(0, 10, 10, 1)]
    [InlineData(5, 10, 3, 1)]
    [InlineData(5, 10, 12, 1)]
    [InlineData(10, 5, 7, 1)]
    [InlineData(5, 10, 7, 0)]
    [InlineData(5, 10, 7, -1)]
    [InlineData(-5, 10, 7, 1)]
    public void Parts_that_contradict_each_other_make_no_histogram(long min, long max, int index, long count)
    {
        ImmutableArray<HistogramBucket> buckets =
            min == 0 ? [new(index, count), new(index, count)] : [new(index, count)];

        Assert.False(LatencyHistogram.TryCreate(buckets, new Duration(min), new Duration(max), out _));
    }

    [Fact]
    public void Each_bucket_begins_where_the_one_before_ends()
    {
        for (var index = 0; index < HistogramBuckets.Count - 1; index++)
        {
            var middle = HistogramBuckets.MiddleOf(index);
            Assert.Equal(index, HistogramBuckets.IndexOf(middle));
            Assert.True(HistogramBuckets.MiddleOf(index + 1) > middle);
        }
    }

    [Fact]
    public void A_digest_becomes_a_histogram_with_all_its_latencies()
    {
        var digest = LatencyDigest.From([(100, 50), (200, 45), (250_000, 5)]);

        var histogram = LatencyHistogram.Of(digest);

        Assert.Equal((digest.Count, digest.Min, digest.Max), (histogram.Count, histogram.Min, histogram.Max));
        Assert.InRange(histogram.Quantile(500_000).Nanoseconds, 99_500, 100_500);
    }

    [Fact]
    public void It_agrees_with_HdrHistogram()
    {
        var reference = new HdrHistogram.LongHistogram(HistogramBuckets.LatencyMax, 3);
        var recorder = new HistogramRecorder();
        var rng = new Rng(7);
        for (var i = 0; i < 200_000; i++)
        {
            // Most are fast, a few are a hundred times slower.
            var latency = (long)(200_000 + rng.Below(800_000)) * (rng.Chance(1, 50) ? 100 : 1);
            reference.RecordValue(latency);
            recorder.Record(latency);
        }

        var histogram = recorder.ToHistogram();
        foreach (var percentile in (double[])[1, 25, 50, 75, 90, 95, 98.1, 99, 99.9, 99.99])
        {
            var expected = reference.GetValueAtPercentile(percentile);
            var told = histogram.Quantile((int)(percentile * 10_000)).Nanoseconds;
            Assert.InRange(Math.Abs(told - expected), 0, expected * 0.005);
        }
    }

    [Fact]
    public void A_recorder_and_its_copy_have_only_the_buckets_around_their_latencies()
    {
        var recorder = new HistogramRecorder();
        recorder.Record(20_000_000);
        recorder.Record(5_000_000, count: 2);

        var before = GC.GetAllocatedBytesForCurrentThread();
        var copy = recorder.Copy();
        var bytes = GC.GetAllocatedBytesForCurrentThread() - before;
        recorder.Record(5_000_000);

        Assert.InRange(bytes, 0, 4096);
        Assert.Equal(BytesOf(Of([5_000_000, 5_000_000, 20_000_000])), BytesOf(copy.ToHistogram()));
    }

    [Fact]
    public void What_came_since_is_what_was_added() =>
        Gen.Select(Nanoseconds.Array[0, 50], Nanoseconds.Array[0, 50]).Sample((before, added) =>
        {
            var since = Of(before).Merge(Of(added)).Since(Of(before));
            Assert.Equal(Of(added).Buckets, since.Buckets);
            Assert.Equal(added.Length, since.Count);
            Assert.True(since.Min <= since.Max);
            Assert.Equal(0, Of(before).Since(Of([.. before, 1])).Count);
        });

    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(0, 1, false)]
    [InlineData(1, 0, false)]
    public void An_empty_histogram_has_no_extremes(long min, long max, bool isValid) =>
        Assert.Equal(isValid, LatencyHistogram.TryCreate([], new(min), new(max), out _));

    [Fact]
    public void A_histogram_without_one_of_its_fields_is_refused() => Assert.All((int[])[1, 2, 3], field =>
    {
        var writer = new FieldWriter();
        LatencyHistogramFields.Write(writer, LatencyHistogram.Empty);
        var reader = new FieldReader(RawFields.Without(writer.ToArray(), field));

        Assert.Null(LatencyHistogramFields.Read(ref reader));
    });

    [Fact]
    public void Latencies_in_the_bucket_of_a_limit_are_not_beyond_it()
    {
        var ages = LatencyHistogram.From([(2_000_000, 1000), (3_000_000, 1)]);

        var beyond = new WaitStats("", null) { AgesAtEnd = ages }.SumBeyond(Duration.FromSeconds(2));

        Assert.InRange(beyond, 980, 1020);
    }

    private static LatencyHistogram Of(long[] latencies)
    {
        var recorder = new HistogramRecorder();
        foreach (var latency in latencies) recorder.Record(latency);
        return recorder.ToHistogram();
    }

    private static byte[] BytesOf(LatencyHistogram histogram)
    {
        var writer = new FieldWriter();
        LatencyHistogramFields.Write(writer, histogram);
        return writer.ToArray();
    }
}
