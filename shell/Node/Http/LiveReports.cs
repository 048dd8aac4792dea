using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>A state of a job with its merged numbers so far, the current ones and the clock.</summary>
/// <param name="Json">A <see cref="StatusJson"/> without <see cref="StatusJson.Recent"/>.</param>
internal sealed record LiveReport(byte[] Json, LatencyHistogram Latencies);

/// <summary>Builds each live report once for all pages that show it.</summary>
internal sealed class LiveReports(TimeProvider time)
{
    // The pages of a job wake together. A report has the time in it, so a later page needs a new one.
    private static readonly TimeSpan AgeMax = TimeSpan.FromMilliseconds(250);

    private readonly List<Built> _recent = [];

    public LiveReport Get(JobStatus status, GateRemarks remarks)
    {
        var state = (status.Id, status.Revision, status.IsMasked);
        Built? built;
        lock (_recent)
        {
            _recent.RemoveAll(old => time.GetElapsedTime(old.At) > AgeMax);
            built = _recent.Find(known => known.State == state);
            if (built is null)
                _recent.Add(built = new(state, time.GetTimestamp(), new(() => Build(status, remarks))));
        }

        return built.Report.Value;
    }

    private LiveReport Build(JobStatus status, GateRemarks remarks)
    {
        var report = JobReport.Of(status);
        var changes = JobJson.ChangesWithReport(status, report);
        var now = new WallTime(time.GetUtcNow().ToUnixTimeMilliseconds());
        changes = changes with
        {
            Clock = JobClock.Of(changes, JobPlan.Of(status.Spec), time),
            Current = CurrentLoadJson.Of(status, report, now),
            Conclusion = status.IsTerminal ? ConclusionJson.Of(changes.Report!) : null,
        };
        var json = JsonSerializer.SerializeToUtf8Bytes(remarks.AddTo(changes), ApiJson.Compact.StatusJson);
        return new LiveReport(json, report.Totals.Stats.Latency);
    }

    private sealed record Built((JobId, long, bool) State, long At, Lazy<LiveReport> Report);
}
