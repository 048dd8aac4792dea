using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>The recent latencies of one request, in windows by the manager's clock.</summary>
[Fingerprinted]
internal sealed partial class RequestWindows(SloConfig config)
{
    // Oldest first.
    private readonly List<(long Number, LatencyDigest Latencies)> _windows = [];

    // Managers send many heartbeats while jobs come and go, and most requests have not changed since.
    [NotInFingerprint("follows from _windows")]
    private LatencyDigest? _all;

    private long _current;

    public bool IsEmpty => _windows.Count == 0;

    /// <summary>Of the whole evaluation window.</summary>
    public LatencyDigest All =>
        _all ??= _windows.Select(window => window.Latencies).Aggregate((a, b) => a.Merge(b, config));

    public void Add(LatencyDigest latencies, Instant now)
    {
        Forget(now);
        if (_windows is [.., var last] && last.Number == _current)
            _windows[^1] = (_current, last.Latencies.Merge(latencies, config));
        else _windows.Add((_current, latencies));
        _all = null;
    }

    public void Forget(Instant now)
    {
        var current = now.Nanoseconds / config.WindowDuration.Nanoseconds;
        if (current == _current) return;
        (_current, _all) = (current, null);
        _windows.RemoveAll(window => window.Number <= current - config.WindowsJudged);
    }

    public void CheckInvariants() => Invariant.Holds(_windows.Count <= config.MaxWindows);
}
