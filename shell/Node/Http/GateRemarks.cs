using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Adds to a job what this gate knows and no ledger has.</summary>
/// <remarks>A repeated submission writes nothing, so that a client in a loop cannot fill the disks. Only the
/// gate that got it can tell of it, and only in an explanation: a report is the same at every gate.</remarks>
/// <param name="testTarget">That of <c>dev</c>; null for other clusters.</param>
internal sealed class GateRemarks(Uri? testTarget)
{
    private const int JobsMax = 1000;

    private readonly object _lock = new();
    private readonly OrderedDictionary<JobId, long> _repeats = [];

    public void CountRepeat(JobId job)
    {
        lock (_lock)
        {
            _repeats[job] = _repeats.GetValueOrDefault(job) + 1;
            if (_repeats.Count > JobsMax) _repeats.RemoveAt(0);
        }
    }

    public ExplanationJson AddTo(ExplanationJson job) =>
        job with { Decisions = WithRepeats(job.Id, job.Decisions) };

    public StatusJson AddTo(StatusJson job) => job.Report is { } report
        ? job with { Report = report with { IsTestTarget = report.Targets.Any(IsTestTarget) } }
        : job;

    private bool IsTestTarget(string target) => testTarget is not null
        && Uri.TryCreate(target, UriKind.Absolute, out var url)
        && url.Port == testTarget.Port && (url.Host == testTarget.Host || url.Host == "localhost");

    private IReadOnlyList<DecisionNote>? WithRepeats(JobId job, IReadOnlyList<DecisionNote>? notes)
    {
        long count;
        lock (_lock) count = _repeats.GetValueOrDefault(job);
        if (count == 0) return notes;
        var what = count == 1 ? "1 more submission" : $"{count} more submissions";
        var text = $"repeat: this gate got {what} with the job's key, and sent no new load";
        return [new(DecisionNote.Idempotency, text), .. notes ?? []];
    }
}
