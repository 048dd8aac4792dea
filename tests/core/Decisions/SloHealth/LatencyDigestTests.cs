using CsCheck;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

public sealed class LatencyDigestTests
{
    private static readonly Duration Max = LatencyDigest.LatencyMax;

    // At p50, p99 and p99.9.
    private static readonly double[] MergedErrors = [0.01, 0.001, 0.0001];

    [Fact]
    public void A_digest_is_read_as_it_was_written() =>
        JobGens.Digest.Sample(digest =>
        {
            var bytes = Written(digest);
            var reader = new FieldReader(bytes);
            var read = LatencyDigestFields.Read(ref reader);

            Assert.Null(reader.Fault);
            Assert.Equal(Content.Of(digest), Content.Of(read));
        });

    [Fact]
    public void Bytes_of_anyone_make_a_sound_digest_or_a_fault() =>
        Gen.Select(JobGens.Digest, Gen.Int[0, 10_000], Gen.Byte).Sample((digest, at, value) =>
        {
            var bytes = Written(digest);
            bytes[at % bytes.Length] = value;
            var reader = new FieldReader(bytes.AsSpan(0, bytes.Length - (at % 2)));
            var read = LatencyDigestFields.Read(ref reader);

            Assert.Equal(reader.Fault is null, read is not null);
            if (read is null) return;
            var thawed = read.ToDigest();
            thawed.CheckInvariants();
            Assert.Equal(read.Count, thawed.Count);
            Assert.True(read.Min <= read.Quantile(990_000) && read.Quantile(990_000) <= read.Max);
        });

    [Fact]
    public void Thousands_of_latencies_take_less_than_a_kilobyte() =>
        SloGens.SampleKind.Sample(
            kind =>
                Assert.InRange(Written(LatencyDigest.Of(Taken(Samples.Of(kind, 100_000)))).Length, 1, 1024),
            iter: 15);

    [Theory]
    [InlineData(10, 5, 10, 10, "a mean out of order")]
    [InlineData(10, 20, 11, 20, "a mean below the minimum")]
    [InlineData(10, 20, 10, 19, "a mean above the maximum")]
    [InlineData(10, 20, -1, 20, "a negative minimum")]
    [InlineData(10, 20, 20, 10, "a minimum above the maximum")]
    public void Parts_that_contradict_each_other_make_no_digest(
        long first, long second, long min, long max, string what) =>
        Assert.False(
            LatencyDigest.TryCreate([new(first, 1), new(second, 1)], new(min), new(max), out _), what);

    [Fact]
    public void A_digest_is_made_of_few_centroids_of_at_least_one_latency_that_can_be_counted()
    {
        var many = Enumerable.Repeat(new Centroid(5, 1), LatencyDigest.CentroidsMax + 1);

        Assert.False(LatencyDigest.TryCreate([.. many], new(5), new(5), out _));
        Assert.True(LatencyDigest.TryCreate([.. many.Skip(1)], new(5), new(5), out _));
        Assert.False(LatencyDigest.TryCreate([new(5, 0)], new(5), new(5), out _));
        Assert.False(LatencyDigest.TryCreate([new(5, -1)], new(5), new(5), out _));
        Assert.False(LatencyDigest.TryCreate([new(5, 1)], new(4), new(5), out _));
        Assert.False(LatencyDigest.TryCreate([], new(4), new(5), out _));
        Assert.False(LatencyDigest.TryCreate([new(5, 1)], new(5), new(Max.Nanoseconds + 1), out _));
        Centroid[] tooMany = [new(5, TDigest.CountMax), new(5, 1)];
        Assert.False(LatencyDigest.TryCreate([.. tooMany], new(5), new(5), out _));
    }

    [Fact]
    public void Merging_counts_exactly_and_hardly_depends_on_the_order() =>
        Gen.Select(JobGens.Digest, JobGens.Digest, JobGens.Digest).Sample((a, b, c) =>
        {
            var (one, other) = (Merge(Merge(a, b), c), Merge(c, Merge(b, a)));

            Assert.Equal(a.Count + b.Count + c.Count, one.Count);
            Assert.Equal((one.Count, one.Min, one.Max), (other.Count, other.Min, other.Max));
            foreach (var perMillion in new[] { 500_000, 990_000 })
            {
                AssertIsAt(perMillion, one, other);
                AssertIsAt(perMillion, other, one);
            }

            Assert.Equal(one.Count, one.Centroids.Sum(centroid => centroid.Weight));
        });

    [Fact]
    public void Latencies_beyond_the_range_count_as_its_end_and_negative_ones_are_refused()
    {
        var digest = LatencyDigest.From(
            [(-5, 1), (0, 1), (long.MaxValue, 2), (7, 0), (7, -1)]);

        Assert.Equal((3, Duration.Zero, Max), (digest.Count, digest.Min, digest.Max));
        Assert.Equal(0, LatencyDigest.From([(-1, 5)]).Count);
    }

    [Theory]
    [InlineData(4, 20, false)]
    [InlineData(5, 21, false)]
    [InlineData(5, 20, true)]
    public void Where_each_latency_is_kept_the_least_and_the_largest_are_among_them(
        long min, long max, bool isSound) => Assert.Equal(
            isSound, LatencyDigest.TryCreate([new(5, 1), new(20, 1)], new(min), new(max), out _));

    // Merged from one whose least latency is in a centroid of several.
    [Fact]
    public void A_centroid_of_one_latency_at_an_end_need_not_be_the_least() => Assert.True(
        LatencyDigest.TryCreate([new(8, 1), new(10, 5)], new(2), new(12), out _));

    public static TheoryData<string> Kinds => AtNight.AllBut("heavy-tailed", Samples.Kinds);

    /// <summary>As managers do, who merge each report into its window, and then the windows.</summary>
    [Theory]
    [MemberData(nameof(Kinds))]
    public void Ranks_of_many_workers_over_many_windows_are_off_by_little(string kind)
    {
        const int Reports = 2000;
        var samples = Samples.Of(kind, 1_000_000);
        var (latencies, told) = (new RequestLatencies(SloConfig.Default), new Outbox<LatencyEffect>());
        var (now, interval) = (Instant.Zero, SloConfig.Default.EvaluationWindow / (Reports + 1));
        foreach (var report in samples.Chunk(samples.Length / Reports))
        {
            var digest = LatencyDigest.Of(Taken(report));
            now += interval;
            latencies.Step(new LatencyInput.Measured("a", new(1, 1, 1), digest), now, told);
        }

        latencies.Step(new LatencyInput.HeartbeatDue(), now, told);
        var all = told[0].Latencies.Summary;
        for (var i = 0; i < samples.Length; i++) samples[i] = Math.Min(samples[i], Max.Nanoseconds);
        Array.Sort(samples);

        Assert.Equal((uint)samples.Length, all.Samples);
        Assert.InRange(Samples.ErrorOfRank(samples, 0.5, Math.Round(all.P50Ms * 1e6)), 0, MergedErrors[0]);
        Assert.InRange(Samples.ErrorOfRank(samples, 0.99, Math.Round(all.P99Ms * 1e6)), 0, MergedErrors[1]);
    }

    [Fact]
    public void Nothing_has_quantiles_of_0() =>
        Assert.Equal(Duration.Zero, LatencyDigest.Empty.Quantile(500_000));

    /// <summary>Square roots and quotients are the only arithmetic beyond sums and products, and every
    /// processor rounds those alike.</summary>
    [Theory]
    [InlineData("lognormal")]
    [InlineData("two-point")]
    public void Digests_are_the_same_on_every_processor(string kind)
    {
        var rng = Rng.Stream(3, kind);
        var digest = new TDigest();
        for (var i = 0; i < 100_000; i++)
        {
            digest.Add(
                kind == "two-point" ? 1_000 * (1 + rng.Below(2)) : rng.Below(1L << (int)rng.Below(40)));
        }

        var fingerprint = new Fingerprint();
        LatencyDigest.Of(digest).AddTo(ref fingerprint);

        Assert.Equal(kind == "two-point" ? "8e2a3bef935b4494" : "5712a12d2ac2cc98", fingerprint.ToString());
    }

    /// <summary>What one digest tells as a quantile has about that rank in another.</summary>
    private static void AssertIsAt(int perMillion, LatencyDigest digest, LatencyDigest other)
    {
        if (digest.Count == 0) return;
        var (q, value, there) = (perMillion / 1e6, digest.Quantile(perMillion).Nanoseconds, other.ToDigest());
        var width = (1.2 * Math.PI / 100 * Math.Sqrt(q * (1 - q))) + (2.0 / digest.Count) + 0.0003;
        // Means are whole numbers.
        Assert.InRange(q, there.Cdf(value - 1) - (2 * width), there.Cdf(value + 1) + (2 * width));
    }

    private static TDigest Taken(double[] samples)
    {
        var digest = new TDigest();
        foreach (var sample in samples) digest.Add(Math.Min(sample, Max.Nanoseconds));
        return digest;
    }

    private static byte[] Written(LatencyDigest digest)
    {
        var writer = new FieldWriter();
        LatencyDigestFields.Write(writer, digest);
        return writer.ToArray();
    }

    private static LatencyDigest Merge(LatencyDigest a, LatencyDigest b)
    {
        var sum = a.ToDigest();
        b.AddTo(sum);
        return LatencyDigest.Of(sum);
    }
}
