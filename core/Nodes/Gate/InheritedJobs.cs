using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>Open jobs of an earlier leader that this gate has not resumed yet. It resumes a few at a time, so
/// that new submissions do not wait for all of them.</summary>
internal sealed class InheritedJobs
{
    private readonly SortedKeys<JobId> _jobs = [];

    public Instant NextDeadline { get; private set; } = Instant.Never;

    public bool Contains(JobId job) => _jobs.Contains(job);

    public void Add(JobId job, Instant due)
    {
        _jobs.Add(job);
        NextDeadline = Instant.Sooner(NextDeadline, due);
    }

    public void Remove(JobId job) => _jobs.Remove(job);

    /// <summary>Takes the next jobs, if their time has come.</summary>
    public JobId[] TakeDue(GateConfig config, Instant now)
    {
        if (NextDeadline > now) return [];
        JobId[] taken = [.. _jobs.Take(config.ResumedAtOnce)];
        _jobs.ExceptWith(taken);
        NextDeadline = _jobs.Count > 0 ? now + config.ResumeInterval : Instant.Never;
        return taken;
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(NextDeadline);
        foreach (var job in _jobs) job.AddTo(ref fingerprint);
    }
}
