using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>What requests of one name came to within some time.</summary>
/// <param name="Succeeded">Errors can be fast, so only successes have a latency.</param>
[Fingerprinted]
public sealed partial record RequestSum(LatencyDigest Succeeded, long Failed, Instant From, Instant Until)
{
    public long Count => Succeeded.Count + Failed;
}

/// <summary>The recent requests of one name, in windows by the manager's clock.</summary>
[Fingerprinted]
internal sealed partial class RequestWindows(SloConfig config)
{
    // The current window may have just begun.
    private const int WindowsMin = 2;

    // Oldest first.
    private readonly List<(long Number, RequestSum Sum)> _windows = [];

    // Managers send many heartbeats while jobs come and go, and most requests have not changed since.
    [NotInFingerprint("follows from _windows")]
    private (RequestSum All, RequestSum Newest)? _sums;

    private long _current;

    public bool IsEmpty => _windows.Count == 0;

    /// <summary>Of the whole evaluation window.</summary>
    public RequestSum All => Sums.All;

    /// <summary>Of only as many windows as a comparison needs, so that a change shows soon.</summary>
    public RequestSum Newest => Sums.Newest;

    private (RequestSum All, RequestSum Newest) Sums => _sums ??= AddUp();

    public void Add(RequestSum sum, Instant now)
    {
        Forget(now);
        if (_windows is [.., var last] && last.Number == _current)
            _windows[^1] = (_current, Merge(last.Sum, sum));
        else _windows.Add((_current, sum));
        _sums = null;
    }

    public void Forget(Instant now)
    {
        var current = now.Nanoseconds / config.WindowDuration.Nanoseconds;
        if (current == _current) return;
        (_current, _sums) = (current, null);
        _windows.RemoveAll(window => window.Number <= current - config.WindowsJudged);
    }

    public void CheckInvariants() => Invariant.Holds(_windows.Count <= config.MaxWindows);

    private (RequestSum All, RequestSum Newest) AddUp()
    {
        var (all, newest) = (_windows[^1].Sum, _windows[^1].Sum);
        for (var i = _windows.Count - 2; i >= 0; i--)
        {
            all = Merge(_windows[i].Sum, all);
            var isNeeded = _windows[i].Number > _current - WindowsMin || newest.Count < config.MinSampleCount;
            if (isNeeded) newest = all;
        }

        return (all, newest);
    }

    private RequestSum Merge(RequestSum earlier, RequestSum later)
    {
        var merged = new TDigest(config.TDigestDelta, config.TDigestMaxUnmerged);
        earlier.Succeeded.AddTo(merged);
        later.Succeeded.AddTo(merged);
        return new RequestSum(
            LatencyDigest.Of(merged), earlier.Failed + later.Failed, Instant.Sooner(earlier.From, later.From),
            later.Until);
    }
}
