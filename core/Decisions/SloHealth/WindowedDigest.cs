using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

public enum BucketVerdict : byte
{
    Accepted,

    /// <summary>A newer revision of a known bucket.</summary>
    Replaced,

    /// <summary>Not newer than the known revision, or from an earlier attempt.</summary>
    Stale,

    /// <summary>From a bucket that was already dropped.</summary>
    Late,

    /// <summary>Too many owners.</summary>
    Full,
}

/// <summary>Recent latencies of many owners, in buckets by the keeper's clock.</summary>
/// <remarks>An owner reports all latencies of its current bucket, with (incarnation, bucket number,
/// revision). So a repeated or late report replaces an earlier one and never adds to it. A bucket belongs to
/// the time of its first report, because the owners' clocks may differ. Buckets older than the last
/// <c>MaxWindows</c> are dropped and not accepted again.</remarks>
[Fingerprinted]
public sealed partial class WindowedDigest<TOwner>(SloConfig config)
    where TOwner : IComparable<TOwner>
{
    private readonly SortedMap<TOwner, Owner> _owners = [];
    private long _window = long.MinValue;

    // Merged buckets of all owners by window. Most reports only change the newest window, so the others stay
    // merged.
    [NotInFingerprint("follows from _owners")]
    private readonly SortedMap<long, LatencyDigest> _windows = [];

    // Merged windows by their first one, until something changes.
    [NotInFingerprint("follows from _owners")]
    private readonly SortedMap<long, TDigest> _merged = [];

    public bool IsEmpty => _owners.Count == 0;

    public int Owners => _owners.Count;

    public bool Knows(TOwner owner) => _owners.ContainsKey(owner);

    public BucketVerdict Put(
        TOwner owner, long incarnation, long revision, LatencyBucket bucket, Instant now)
    {
        Forget(now);
        if (!_owners.TryGetValue(owner, out var known))
        {
            if (_owners.Count == SloLimits.OwnersMax) return BucketVerdict.Full;
            _owners.Add(owner, known = new Owner(incarnation));
        }

        if (incarnation < known.Incarnation) return BucketVerdict.Stale;
        if (incarnation > known.Incarnation) known.Begin(incarnation);
        var verdict = known.Put(revision, bucket, _window, config.MaxWindows, _windows);
        if (verdict is BucketVerdict.Accepted or BucketVerdict.Replaced) _merged.Clear();
        return verdict;
    }

    /// <summary>All latencies of the last <see cref="SloConfig.EvaluationWindow"/>, in nanoseconds. Do not
    /// change the result.</summary>
    public TDigest Recent(Instant now) => Recent(config.WindowsJudged, now);

    /// <summary>All latencies of this many windows, including the current one.</summary>
    public TDigest Recent(int windows, Instant now)
    {
        Forget(now);
        var from = _window - windows + 1;
        if (_merged.TryGetValue(from, out var known)) return known;
        var merged = new TDigest(config.TDigestDelta, config.TDigestMaxUnmerged);
        for (var window = from; window <= _window; window++) Of(window).AddTo(merged);
        merged.Settle();
        _merged.Add(from, merged);
        return merged;
    }

    /// <summary>Drops old buckets.</summary>
    public void Forget(Instant now)
    {
        var window = now.Nanoseconds / config.WindowDuration.Nanoseconds;
        if (window == _window) return;
        Invariant.Holds(window > _window);
        _window = window;
        _merged.Clear();
        while (_windows.Count > 0 && _windows.First().Key <= window - config.MaxWindows)
            _windows.Remove(_windows.First().Key);
        List<TOwner>? gone = null;
        foreach (var (name, owner) in _owners)
        {
            owner.Forget(window - config.MaxWindows);
            if (owner.HeardIn <= window - (2L * config.MaxWindows)) (gone ??= []).Add(name);
        }

        if (gone is null) return;
        foreach (var name in gone) _owners.Remove(name);
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_owners.Count <= SloLimits.OwnersMax);
        foreach (var owner in _owners.Values) owner.CheckInvariants(_window, config.MaxWindows);
    }

    private LatencyDigest Of(long window)
    {
        if (_windows.TryGetValue(window, out var known)) return known;
        var merged = new TDigest(config.TDigestDelta, config.TDigestMaxUnmerged);
        foreach (var owner in _owners.Values) owner.AddTo(merged, window);
        known = LatencyDigest.Of(merged);
        _windows.Add(window, known);
        return known;
    }

    /// <summary>The buckets of one owner.</summary>
    [Fingerprinted]
    private sealed partial class Owner(long incarnation)
    {
        private readonly SortedMap<(long Incarnation, long Number), Kept> _buckets = [];

        // Buckets of the newest incarnation up to this number were dropped.
        private long _forgotten = long.MinValue;

        public long Incarnation { get; private set; } = incarnation;

        /// <summary>The window of the last report.</summary>
        public long HeardIn { get; private set; } = long.MinValue;

        public void Begin(long incarnation) => (Incarnation, _forgotten) = (incarnation, long.MinValue);

        /// <param name="windows">The cache of merged windows; changed windows are removed from it.</param>
        public BucketVerdict Put(
            long revision,
            LatencyBucket bucket,
            long window,
            int bucketsMax,
            SortedMap<long, LatencyDigest> windows)
        {
            HeardIn = window;
            var key = (Incarnation, bucket.Number);
            if (_buckets.TryGetValue(key, out var known))
            {
                if (revision <= known.Revision) return BucketVerdict.Stale;
                _buckets[key] = known with { Revision = revision, Latency = bucket.Latency };
                windows.Remove(known.Window);
                return BucketVerdict.Replaced;
            }

            if (bucket.Number <= _forgotten) return BucketVerdict.Late;
            // An owner that sends buckets faster than time passes loses its oldest ones.
            if (_buckets.Count == 2 * bucketsMax)
            {
                windows.Remove(_buckets.First().Value.Window);
                Forget(_buckets.First().Key);
            }

            _buckets.Add(key, new Kept(window, revision, bucket.Latency));
            windows.Remove(window);
            return BucketVerdict.Accepted;
        }

        /// <summary>Drops buckets up to a window.</summary>
        public void Forget(long upTo)
        {
            List<(long, long)> old = [.. _buckets.Where(b => b.Value.Window <= upTo).Select(b => b.Key)];
            foreach (var key in old) Forget(key);
        }

        public void AddTo(TDigest digest, long window)
        {
            foreach (var kept in _buckets.Values)
                if (kept.Window == window) kept.Latency.AddTo(digest);
        }

        public void CheckInvariants(long window, int bucketsMax)
        {
            Invariant.Holds(_buckets.Count <= 2 * bucketsMax);
            foreach (var kept in _buckets.Values)
                Invariant.Holds(kept.Window <= window && kept.Window > window - bucketsMax);
        }

        private void Forget((long Incarnation, long Number) bucket)
        {
            _buckets.Remove(bucket);
            if (bucket.Incarnation == Incarnation) _forgotten = Math.Max(_forgotten, bucket.Number);
        }
    }

    private sealed record Kept(long Window, long Revision, LatencyDigest Latency);
}
