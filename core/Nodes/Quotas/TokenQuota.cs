using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Quotas;

/// <summary>What one token has used at one gate: its submissions of the last minute, and its open
/// jobs.</summary>
/// <remarks>Each question brings its limit, because an operator may change a token at any time. A submission
/// that repeats a key starts no second job, so it does not count again.</remarks>
public sealed class TokenQuota
{
    private static readonly Duration Minute = Duration.FromMinutes(1);

    private readonly Queue<(Instant At, IdempotencyKey? Key)> _recent = new();
    private readonly SortedMap<JobId, IdempotencyKey?> _open = [];

    // Submissions without an answer. Each may become a job, so each holds a place.
    private int _pending;

    /// <summary>Jobs that were not seen to end.</summary>
    public IEnumerable<JobId> OpenJobs => _open.Keys;

    /// <summary>Counts a submission. If the token has reached its limit, the result is how long to wait
    /// instead.</summary>
    public Duration? CountOrWait(IdempotencyKey? key, int perMinuteMax, Instant now)
    {
        Invariant.Holds(perMinuteMax > 0);
        while (_recent.TryPeek(out var oldest) && oldest.At + Minute <= now) _recent.Dequeue();
        if (key is not null && _recent.Any(submission => submission.Key == key)) return null;
        // If the limit was lowered, more than the oldest one has to grow old.
        if (_recent.Count >= perMinuteMax)
            return _recent.ElementAt(_recent.Count - perMinuteMax).At + Minute - now;

        _recent.Enqueue((now, key));
        return null;
    }

    /// <summary>Holds a place for a submission until <see cref="End"/>. False if none is free.</summary>
    public bool TryBegin(IdempotencyKey? key, int openMax)
    {
        var isRepeat = key is not null && _open.Values.Contains(key);
        if (!isRepeat && _open.Count + _pending >= openMax) return false;
        _pending++;
        return true;
    }

    /// <summary>A submission has its answer.</summary>
    /// <param name="job">Keeps the place; null if the submission was not accepted.</param>
    public void End(IdempotencyKey? key, JobId? job)
    {
        Invariant.Holds(_pending > 0);
        _pending--;
        if (job is { } accepted) _open[accepted] = key;
    }

    /// <summary>The job has ended, or no longer exists.</summary>
    public void Close(JobId job) => _open.Remove(job);
}
