using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Worker;

/// <summary>Numbers the reports of one attempt, and puts its recent latencies into buckets.</summary>
[Fingerprinted]
internal sealed partial class ProgressReports(AttemptKey attempt, int parts, SloConfig config)
{
    private long _revision;
    private LatencyBucket _bucket = LatencyBucket.None;
    private bool _isBucketUntold;

    // Zero before the first bucket.
    private Instant _bucketEndsAt = Instant.Zero;

    // The last finished bucket.
    private LatencyBucket _earlier = LatencyBucket.None;
    private Instant _earlierEndsAt = Instant.Zero;

    /// <summary>The earliest time for the next regular report.</summary>
    public Instant NextAt { get; private set; } = Instant.Zero;

    /// <summary>Whether a finished bucket must be reported before the next one starts.</summary>
    public bool OwesBucket(Instant now) => _isBucketUntold && now >= _bucketEndsAt;

    public void Add(LatencyDigest recent, Instant now)
    {
        if (now >= _bucketEndsAt)
        {
            var isFirst = _bucketEndsAt == Instant.Zero;
            (_earlier, _earlierEndsAt) = (_bucket, _bucketEndsAt);
            _bucket = new LatencyBucket(isFirst ? 0 : _bucket.Number + 1, LatencyDigest.Empty);
            _bucketEndsAt = now + config.WindowDuration;
        }

        _bucket = _bucket with { Latency = _bucket.Latency.Merge(recent) };
        _isBucketUntold = true;
    }

    public Message.AttemptProgressed Next(AttemptStats stats, Instant now)
    {
        NextAt = now + ProgressPace.IntervalOf(parts);
        var (bucket, earlier) = BucketsAt(now);
        _isBucketUntold = false;
        return new(attempt, ++_revision, ProgressPace.Thinned(stats, parts))
        {
            Bucket = bucket,
            Earlier = earlier,
        };
    }

    public Message.AttemptFinished Last(AttemptOutcome outcome, Instant now)
    {
        var (last, earlier) = BucketsAt(now);
        return last.Latency.Count + earlier.Latency.Count == 0
            ? new(attempt, outcome)
            : new(attempt, outcome) { Revision = _revision + 1, Bucket = last, Earlier = earlier };
    }

    // A finished bucket is reported for as long as it lasted, because its last report may have been lost.
    private (LatencyBucket Current, LatencyBucket Earlier) BucketsAt(Instant now) => (
        _isBucketUntold || now < _bucketEndsAt + config.WindowDuration ? _bucket : LatencyBucket.None,
        now < _earlierEndsAt + config.WindowDuration ? _earlier : LatencyBucket.None);
}
