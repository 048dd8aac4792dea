using System.Diagnostics;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <summary>Tells the user why a request takes long, so that the command does not seem to hang.</summary>
internal sealed class WaitNotice : IDisposable
{
    /// <summary>More than an ordinary change of leaders takes.</summary>
    public static readonly TimeSpan UsualPatience = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Action<string>? _tell;
    private readonly TimeSpan _patience;
    private readonly Timer? _timer;

    // What is known of each gate that was asked, in the order of asking.
    private readonly OrderedDictionary<Uri, string> _reasons = [];
    private long _since = Stopwatch.GetTimestamp();
    private bool _hasTold;
    private bool _isOver;

    /// <param name="tell">Null to say nothing.</param>
    /// <param name="patience">Until the first notice. Twice as long passes between the others.</param>
    public WaitNotice(Action<string>? tell, TimeSpan patience)
    {
        (_tell, _patience) = (tell, patience);
        if (tell is not null) _timer = new Timer(_ => Tell(), null, patience, patience * 2);
    }

    public void OnAsked(Uri gate)
    {
        lock (_lock) _reasons.TryAdd(gate, $"{GateClient.Name(gate)} has not answered");
    }

    public void OnMissed(Uri gate, string reason)
    {
        lock (_lock) _reasons[gate] = reason;
    }

    /// <summary>A stream has shown that it lives, so the wait begins anew.</summary>
    public void OnHeard(Uri gate)
    {
        lock (_lock)
        {
            if (_isOver) return;
            if (_hasTold) _tell?.Invoke($"{GateClient.Name(gate)} answers now");
            (_hasTold, _since) = (false, Stopwatch.GetTimestamp());
            _reasons.Clear();
            _reasons[gate] = $"{GateClient.Name(gate)} has gone silent";
            // The gate itself is silent for as long as the usual patience, before it sends a sign of life.
            _timer?.Change(_patience * 1.5, _patience * 2);
        }
    }

    public void Dispose()
    {
        lock (_lock) _isOver = true;
        _timer?.Dispose();
    }

    private void Tell()
    {
        lock (_lock)
        {
            if (_isOver) return;
            _hasTold = true;
            var waited = Stopwatch.GetElapsedTime(_since).TotalSeconds;
            var reasons = string.Join("; ", _reasons.Values);
            _tell?.Invoke($"still waiting for a gate after {waited:0} s: {reasons}");
        }
    }
}
