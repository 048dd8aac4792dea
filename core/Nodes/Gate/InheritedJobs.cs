using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>Open jobs of an earlier leader that this gate has not resumed yet. It resumes a few at a time, so
/// that new submissions do not wait for all of them.</summary>
internal sealed class InheritedJobs
{
    private static readonly Duration Interval = Duration.FromMilliseconds(10);

    private readonly SortedKeys<JobId> _jobs = [];

    public Instant NextDeadline { get; private set; } = Instant.Never;

    public bool Contains(JobId job) => _jobs.Contains(job);

    public void Add(JobId job, Instant now)
    {
        _jobs.Add(job);
        NextDeadline = Instant.Sooner(NextDeadline, now + Interval);
    }

    /// <summary>Takes the next jobs, if their time has come.</summary>
    public JobId[] TakeDue(int count, Instant now)
    {
        if (NextDeadline > now) return [];
        JobId[] taken = [.. _jobs.Take(count)];
        _jobs.ExceptWith(taken);
        NextDeadline = _jobs.Count > 0 ? now + Interval : Instant.Never;
        return taken;
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(NextDeadline);
        foreach (var job in _jobs) job.AddTo(ref fingerprint);
    }
}
