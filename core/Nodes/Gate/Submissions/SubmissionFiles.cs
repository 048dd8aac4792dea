using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Seals;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>Has the files of jobs at this gate: a submission waits for them, and so does a gate that keeps an
/// open job.</summary>
/// <param name="spread">Puts a file on most gates; <see cref="OnSpread"/> follows.</param>
[Fingerprinted]
internal sealed partial class SubmissionFiles(
    GateConfig config, JobLedger jobs, GateLoad load, NodeFiles files, SealKeys keys,
    Action<FileId, ReadOnlyMemory<byte>, Turn> spread)
{
    private static readonly Duration RetryAfter = Duration.FromSeconds(10);

    private readonly PostponedRequests _waiting = new(config.ResendInterval);

    // Why files did not come, until the submissions that wait for them are answered.
    private readonly SortedMap<FileId, FileEffect.Settle> _faults = [];

    // Files of open jobs whose last fetch has failed.
    private readonly SortedKeys<FileId> _unfound = [];

    private readonly SortedMap<FileId, NewKey> _newKeys = [];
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

        return Wait(asked, turn);
    }

    /// <summary>Null once most gates have a key for the job's secrets on disk. Otherwise the submission waits
    /// for that, or is turned away.</summary>
    public NodeVerdict? PrepareKey(Asked asked, Turn turn, out SealKey key)
    {
        key = keys.Draw(asked);
        var file = key.ToFile();
        if (load.HasRoom && _newKeys.TryAdd(file, new NewKey(asked.Until)))
        {
            _reviewAt = Instant.Sooner(_reviewAt, turn.Now + RetryAfter);
            spread(file, key.ToContent(), turn);
        }

        if (_newKeys.GetValueOrDefault(file) is not { IsSettled: true } settled) return Wait(asked, turn);
        if (settled.Fault is { } fault)
            return turn.TurnAway(asked, $"cannot store the job's secrets: {fault}");

        keys.Add(file, key);
        return null;
    }

    /// <param name="fault">Null if most gates have the file.</param>
    public void OnSpread(FileId file, string? fault)
    {
        if (!_newKeys.TryGetValue(file, out var key)) return;
        _newKeys[file] = key with { IsSettled = true, Fault = fault };
        _isNews = true;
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
    public void Review(LedgerJob job, Instant now)
    {
        if (job.Stored.Files.Length > 0) _reviewAt = Instant.Sooner(_reviewAt, now + config.ResendInterval);
    }

    /// <summary>The job has just been created.</summary>
    public void OnCreated(LedgerJob job, Turn turn)
    {
        if (job.Stored.Files.Length > 0) files.Step(new FileInput.Submitted(job.Stored.Files), turn);
        Review(job, turn.Now);
    }

    public void FireDue(Turn turn)
    {
        while (_waiting.TryPop(turn.Now, out var asked))
            turn.TurnAway(asked, $"the job's files did not arrive within {config.ForwardDeadline}");
        if (_reviewAt > turn.Now) return;
        foreach (var file in _unfound.Except(Missing).ToList()) _unfound.Remove(file);
        var hasKeys = ReviewKeys(turn);
        _reviewAt = hasKeys || Missing.Any() ? turn.Now + RetryAfter : Instant.Never;
        foreach (var file in Missing.ToList()) files.Want(file, turn);
    }

    /// <summary>This gate stops.</summary>
    public void Stop(Turn turn)
    {
        foreach (var asked in _waiting.TakeAll()) turn.TurnAway(asked, Refusals.Stopping);
    }

    public void CheckInvariants() => _waiting.CheckInvariants();

    private NodeVerdict Wait(Asked asked, Turn turn)
    {
        if (!load.HasRoom) return turn.TurnAway(asked, Refusals.TooManyRequests);
        _waiting.Add(asked, turn.Now);
        return NodeVerdict.Accepted;
    }

    /// <summary>Reads the keys of open jobs before this gate must lead them, and forgets the others. False if
    /// none is left.</summary>
    private bool ReviewKeys(Turn turn)
    {
        foreach (var over in _newKeys.Where(key => key.Value.Until < turn.Now).ToList())
            _newKeys.Remove(over.Key);
        var needed = new SortedKeys<FileId>(_newKeys.Keys);
        foreach (var job in jobs.Live)
        {
            if (job.Stored.KeyFile is not { } file) continue;
            needed.Add(file);
            keys.TryGet(job, turn, out _);
        }

        keys.KeepOnly(needed);
        return needed.Count > 0;
    }

    /// <summary>A key that a submission waits for.</summary>
    /// <param name="Until">When the submission is turned away.</param>
    /// <param name="Fault">Why most gates do not have it; null if they do.</param>
    private sealed record NewKey(Instant Until, bool IsSettled = false, string? Fault = null);
}
