using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>Has the files of jobs at this gate: a submission waits for them, and so does a gate that keeps an
/// open job.</summary>
[Fingerprinted]
internal sealed partial class SubmissionFiles(
    GateConfig config, JobLedger jobs, GateLoad load, NodeFiles files)
{
    private static readonly Duration RetryAfter = Duration.FromSeconds(10);

    private readonly PostponedRequests _waiting = new(config.ResendInterval);

    // Why files did not come, until the submissions that wait for them are answered.
    private readonly SortedMap<FileId, FileEffect.Settle> _faults = [];

    // Files of open jobs whose last fetch has failed.
    private readonly SortedKeys<FileId> _unfound = [];
    private bool _isNews;
    private Instant _reviewAt = Instant.Never;

    /// <summary>Submissions that wait for files.</summary>
    public int Waiting => _waiting.Count;

    public Instant NextDeadline => Instant.Sooner(_waiting.NextDeadline, _reviewAt);

    /// <summary>The files of open jobs that this gate lacks.</summary>
    public IEnumerable<FileId> Missing => jobs.LiveFiles.Where(file => !files.Kept.Contains(file));

    /// <summary>Whether it lacks a file that it has not searched in vain.</summary>
    public bool CanFetch => Missing.Any(file => !_unfound.Contains(file));

    /// <summary>Null if this gate has the job's files, or has seen them at another one. Otherwise the
    /// submission waits for them, or is refused.</summary>
    public NodeVerdict? Check(Asked asked, JobSpec spec, Turn turn)
    {
        var missing = spec.Files.Where(file => !files.Has(file.Id, turn.Now)
            && _faults.GetValueOrDefault(file.Id)?.Lack != FileLack.NotStored).ToList();
        if (missing.Count == 0) return null;
        // Files that surely do not come are settled at once.
        foreach (var file in missing)
            if (!_faults.ContainsKey(file.Id)) files.Want(file.Id, turn);
        if (missing.Find(file => _faults.ContainsKey(file.Id)) is { } lost)
        {
            var (why, lack) = (_faults[lost.Id].Fault, _faults[lost.Id].Lack);
            if (lack == FileLack.NoRoom) return turn.TurnAway(asked, $"{lost.Name} must wait: {why}");
            var fault = new JobFault("$.files", JobLimits.Clip(
                $"{lost.Name} is on no gate: {why}; send it with PUT /v1/files/{lost.Sha256}, "
                + "then submit the job again"));
            return turn.RefuseJob(asked, spec, [fault]);
        }

        if (!load.HasRoom) return turn.TurnAway(asked, Refusals.TooManyRequests);
        _waiting.Add(asked, turn.Now);
        return NodeVerdict.Accepted;
    }

    public void OnSettled(FileEffect.Settle settled)
    {
        _isNews = true;
        if (settled.Fault is not null) _faults[settled.File] = settled;
        else _faults.Remove(settled.File);
        if (settled.Fault is not null && Missing.Contains(settled.File)) _unfound.Add(settled.File);
    }

    /// <summary>Takes the submissions whose files may be there.</summary>
    public IReadOnlyList<Asked> TakeReady(Instant now)
    {
        if (!_isNews && !_waiting.IsRetryDue(now)) return [];
        _isNews = false;
        return _waiting.TakeAll();
    }

    /// <summary>Forgets why files did not come: the submissions that waited for them have their answers, and
    /// another gate may get these files.</summary>
    public void ForgetFaults() => _faults.Clear();

    /// <summary>The ledger has an open job that may need files which this gate does not have.</summary>
    public void Review(JobSpec spec, Instant now)
    {
        if (spec.AllWorkflows.Any(workflow => workflow.Files.Count > 0))
            _reviewAt = Instant.Sooner(_reviewAt, now + config.ResendInterval);
    }

    public void FireDue(Turn turn)
    {
        while (_waiting.TryPop(turn.Now, out var asked))
            turn.TurnAway(asked, $"the job's files did not arrive within {config.ForwardDeadline}");
        if (_reviewAt > turn.Now) return;
        foreach (var file in _unfound.Except(Missing).ToList()) _unfound.Remove(file);
        _reviewAt = Missing.Any() ? turn.Now + RetryAfter : Instant.Never;
        foreach (var file in jobs.LiveFiles) files.Want(file, turn);
    }

    /// <summary>This gate stops.</summary>
    public void Stop(Turn turn)
    {
        foreach (var asked in _waiting.TakeAll()) turn.TurnAway(asked, Refusals.Stopping);
    }

    public void CheckInvariants() => _waiting.CheckInvariants();
}
