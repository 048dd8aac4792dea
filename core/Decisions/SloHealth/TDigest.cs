using System.Collections.Immutable;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Estimates quantiles of any number of samples in limited memory, with a merging
/// t-digest.</summary>
/// <remarks>Samples are numbers of 0 or more; others are refused and counted. The first <c>maxUnmerged</c>
/// samples are kept one by one, so their quantiles are exact (nearest rank). After that, samples are merged
/// into centroids (<see cref="ScaleK1"/>), fewer than 2 delta, and quantiles are interpolated between the
/// middles of two centroids. Count, minimum and maximum are always exact. After the buffers have grown, no
/// memory is allocated.</remarks>
public sealed partial class TDigest
{
    public const int DeltaStandard = 100;
    public const int MaxUnmergedStandard = 2048;
    public const int MaxUnmergedMin = 256;
    public const int MaxUnmergedMax = 65_536;

    /// <summary>The most samples that can be counted exactly.</summary>
    public const long CountMax = 1L << 62;

    private const int FirstBuffer = 32;
    private const int RepeatedOneByOne = 16;

    private readonly int _maxUnmerged;
    private readonly ScaleK1 _scale;

    // Samples that are not merged yet.
    private double[] _buffer = [];
    private int _buffered;
    private bool _isSorted = true;

    // The centroids by rising mean, and how many samples lie before each. The last number is the total.
    private double[] _means = [];
    private long[] _before = [0];
    private int _centroids;

    // Buffer for the next centroids.
    private double[] _nextMeans = [];
    private long[] _nextBefore = [];

    private double _min = double.PositiveInfinity;
    private double _max;

    /// <param name="delta">Compression, from <see cref="ScaleK1.DeltaMin"/> to
    /// <see cref="ScaleK1.DeltaMax"/>.</param>
    /// <param name="maxUnmerged">How many samples are merged at once, from <see cref="MaxUnmergedMin"/> to
    /// <see cref="MaxUnmergedMax"/>.</param>
    public TDigest(int delta = DeltaStandard, int maxUnmerged = MaxUnmergedStandard)
    {
        Invariant.Holds(maxUnmerged is >= MaxUnmergedMin and <= MaxUnmergedMax);
        _scale = new ScaleK1(delta);
        _maxUnmerged = maxUnmerged;
    }

    /// <summary>Copies a digest without centroids.</summary>
    private TDigest(TDigest other)
    {
        Invariant.Holds(other._centroids == 0 && other._isSorted);
        (_scale, _maxUnmerged) = (other._scale, other._maxUnmerged);
        (_buffer, _buffered) = (other._buffer[..other._buffered], other._buffered);
        (_min, _max) = (other._min, other._max);
    }

    /// <summary>How many samples were taken.</summary>
    public long Count => Merged + _buffered;

    /// <summary>How many values were refused: negative, infinite or not a number.</summary>
    public long Refused { get; private set; }

    /// <summary>Smallest sample; 0 without any.</summary>
    public double Min => Count == 0 ? 0 : _min;

    /// <summary>Largest sample; 0 without any.</summary>
    public double Max => _max;

    /// <summary>How many centroids there are; 0 while all samples are kept one by one.</summary>
    public int Centroids => _centroids;

    /// <summary>Whether a quantile needs no sorting or merging first.</summary>
    public bool IsSettled => _buffered == 0 || (_centroids == 0 && _isSorted);

    private long Merged => _before[_centroids];

    /// <summary>Adds a sample; false if it is refused.</summary>
    public bool Add(double sample)
    {
        // Also false for NaN.
        if (!(sample >= 0 && sample <= double.MaxValue))
        {
            Refused++;
            return false;
        }

        if (_buffered == _buffer.Length) MakeRoom();
        // Adding 0 turns negative zero, which would sort last, into zero.
        _buffer[_buffered++] = sample + 0.0;
        _isSorted = false;
        if (sample < _min) _min = sample + 0.0;
        if (sample > _max) _max = sample;
        return true;
    }

    /// <summary>Adds a sample <paramref name="count"/> times; false if it is refused.</summary>
    public bool AddRepeated(double sample, long count)
    {
        Invariant.Holds(count >= 1 && count <= CountMax - Count);
        if (count <= RepeatedOneByOne)
        {
            var isTaken = true;
            for (var i = 0L; i < count; i++) isTaken = Add(sample);
            return isTaken;
        }

        if (!(sample >= 0 && sample <= double.MaxValue))
        {
            Refused += count;
            return false;
        }

        if (_buffered > 0) MergeBuffer();
        MergeRepeated(sample + 0.0, count);
        _min = Math.Min(_min, sample + 0.0);
        _max = Math.Max(_max, sample);
        return true;
    }

    /// <summary>Adds all samples of another digest, which does not change.</summary>
    public void Merge(TDigest other)
    {
        Invariant.Holds(!ReferenceEquals(this, other));
        Invariant.Holds(other.Count <= CountMax - Count);
        Refused += other.Refused;
        if (other.Count == 0) return;
        other.Settle();
        if (other._centroids == 0)
        {
            foreach (var sample in other._buffer.AsSpan(0, other._buffered)) Add(sample);
            return;
        }

        _min = Math.Min(_min, other._min);
        _max = Math.Max(_max, other._max);
        if (_centroids == 0) Copy(other);
        else
        {
            if (_buffered > 0) MergeBuffer();
            MergeCentroids(other._means.AsSpan(0, other._centroids), other._before);
        }
    }

    /// <summary>Adds valid centroids: rising means from min to max, weights of at least 1.</summary>
    internal void Merge(ImmutableArray<Centroid> centroids, double min, double max)
    {
        if (_buffered > 0) MergeBuffer();
        _min = Math.Min(_min, min);
        _max = Math.Max(_max, max);
        var means = new double[centroids.Length];
        var before = new long[centroids.Length + 1];
        for (var i = 0; i < means.Length; i++)
        {
            means[i] = centroids[i].MeanNanoseconds;
            before[i + 1] = before[i] + centroids[i].Weight;
        }

        MergeCentroids(means, before);
    }

    /// <summary>Writes the content as few centroids. Does not change the digest.</summary>
    internal void CopyTo(ImmutableArray<Centroid>.Builder centroids, Func<double, long> whole)
    {
        Settle();
        if (_centroids == 0 && _buffered > _scale.CentroidsMax)
        {
            var merged = new TDigest(this);
            merged.MergeBuffer();
            merged.CopyTo(centroids, whole);
            return;
        }

        centroids.Capacity = centroids.Count + _centroids + _buffered;
        for (var i = 0; i < _centroids; i++) centroids.Add(new Centroid(whole(_means[i]), WeightOf(i)));
        if (_centroids > 0) return;
        foreach (var sample in _buffer.AsSpan(0, _buffered)) centroids.Add(new Centroid(whole(sample), 1));
    }

    /// <summary>Merges the new samples.</summary>
    public void Settle()
    {
        if (IsSettled) return;
        if (_centroids > 0) MergeBuffer();
        else SortBuffer();
    }

    /// <summary>The sample at the nearest rank: at least the share <paramref name="q"/> of all samples is not
    /// above it; 0 without samples.</summary>
    /// <param name="q">From 0 (minimum) to 1 (maximum).</param>
    public double Quantile(double q)
    {
        Invariant.Holds(q is >= 0 and <= 1);
        if (q >= 1) return AtRank(Count);
        // The product may be slightly too large because of rounding.
        var rank = Math.Ceiling(Count * q * (1 - 1e-15));
        return AtRank((long)Math.Min(rank, Count));
    }

    /// <inheritdoc cref="Quantile(double)"/>
    /// <param name="perMillion">0 to 1,000,000.</param>
    public double QuantilePerMillion(int perMillion)
    {
        Invariant.Holds(perMillion is >= 0 and <= 1_000_000);
        var (rank, rest) = Int128.DivRem((Int128)Count * perMillion, 1_000_000);
        return AtRank((long)rank + (rest == 0 ? 0 : 1));
    }

    /// <summary>The share of samples that are not above a value; 0 without samples.</summary>
    public double Cdf(double value)
    {
        if (Count == 0 || !(value >= _min)) return 0;
        if (value >= _max) return 1;
        Settle();
        return (double)RankOf(value) / Count;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_buffered <= _maxUnmerged);
        Invariant.Holds(_centroids <= _scale.CentroidsMax);
        Invariant.Holds(Count == 0 || _min <= _max);
        for (var i = 0; i < _centroids; i++)
        {
            Invariant.Holds(_means[i] >= (i == 0 ? _min : _means[i - 1]));
            Invariant.Holds(_means[i] <= _max);
            Invariant.Holds(_before[i] < _before[i + 1]);
        }
    }

    private double AtRank(long rank)
    {
        if (Count == 0) return 0;
        if (rank <= 1) return _min;
        if (rank >= Count) return _max;
        Settle();
        if (_centroids == 0) return _buffer[rank - 1];

        // Places count half samples: the sample with rank r is at 2r - 1, a centroid at its middle.
        var at = (2 * rank) - 1;
        var right = FirstWithMiddleFrom(at);
        var (leftAt, leftValue) = right == 0 ? (1, _min) : (MiddleOf(right - 1), _means[right - 1]);
        var (rightAt, rightValue) =
            right == _centroids ? (LastPlace, _max) : (MiddleOf(right), _means[right]);
        if (at >= rightAt || leftAt == rightAt) return rightValue;
        var share = (double)(at - leftAt) / (rightAt - leftAt);
        return Math.Min(rightValue, leftValue + ((rightValue - leftValue) * share));
    }

    /// <summary>The highest rank whose sample is not above the value.</summary>
    private long RankOf(double value)
    {
        if (_centroids == 0) return CountUpTo(_buffer.AsSpan(0, _buffered), value);
        var left = CountUpTo(_means.AsSpan(0, _centroids), value) - 1;
        var (leftAt, leftValue) = left < 0 ? (1, _min) : (MiddleOf(left), _means[left]);
        var (rightAt, rightValue) = left + 1 == _centroids
            ? (LastPlace, _max)
            : (MiddleOf(left + 1), _means[left + 1]);
        if (rightAt <= leftAt || rightValue <= leftValue) return (leftAt + 1) / 2;
        var share = (value - leftValue) / (rightValue - leftValue);
        return (long)((leftAt + 1 + (Int128)(share * (rightAt - leftAt))) / 2);
    }

    // Place of the highest rank. Twice the count may overflow.
    private long LastPlace => Count - 1 + Count;

    private long MiddleOf(int centroid) => _before[centroid] + _before[centroid + 1];

    private long WeightOf(int centroid) => _before[centroid + 1] - _before[centroid];

    private int FirstWithMiddleFrom(long at)
    {
        var (low, high) = (0, _centroids);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (MiddleOf(middle) < at) low = middle + 1;
            else high = middle;
        }

        return low;
    }

    private static int CountUpTo(ReadOnlySpan<double> rising, double value)
    {
        var (low, high) = (0, rising.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (rising[middle] <= value) low = middle + 1;
            else high = middle;
        }

        return low;
    }
}
