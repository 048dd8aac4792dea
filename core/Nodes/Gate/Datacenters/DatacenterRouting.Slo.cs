using System.Globalization;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <content>Latencies of jobs and what they say about datacenters.</content>
public sealed partial class DatacenterRouting
{
    // Of each kind, for each datacenter.
    private const int LinesMax = 5;

    /// <summary>What is known of a datacenter's latencies; null if nothing is, or it is too old.</summary>
    public SloView? SloOf(string datacenter, Instant now) => _slo.ViewOf(datacenter, now);

    /// <summary>The latencies of a job's requests in its datacenters, as text.</summary>
    public IReadOnlyList<string> SloLines(JobSpec spec, IEnumerable<string> datacenters, Instant now)
    {
        var names = WorkflowRequests.ListNames(spec.Workflows);
        var lines = new List<string>();
        foreach (var datacenter in datacenters)
        {
            lines.AddRange(_slo.ListRecent(datacenter, now)
                .Where(one => !one.Target.IsNone && names.Contains(one.Script ?? one.Request)).Take(LinesMax)
                .Select(latency => $"{datacenter}: {Describe(latency)}"));
            lines.AddRange(_slo.ListSlowTargets(datacenter, names, now).Take(LinesMax)
                .Select(slow => $"{datacenter}: {slow.Describe("here")}"));
        }

        return lines;
    }

    /// <summary>A datacenter has told how the requests of a job did there.</summary>
    public void OnMeasured(
        JobId job, JobSpec spec, string datacenter, IReadOnlyList<RequestLatency> requests, Turn turn)
    {
        if (requests.Count == 0 || !_names.ContainsKey(datacenter)) return;
        var work = WorkflowRequests.IdentifyWork(spec.Workflows);
        var run = new SharedRun(job, datacenter, [.. requests.Select(one => one with { Work = work })]);
        if (Step(new SloInput.Ended(run), turn) == SloVerdict.Accepted && _topology.Gates.Count > 1)
            Tell(new CapacityInput.Gossiping(), turn, told => told with { Runs = [run] });
    }

    private void RecordLatencies(Message.ManagerHeartbeat heartbeat, Turn turn)
    {
        if (heartbeat is { IsPrimary: true, Slo: { } slo })
            Step(new SloInput.Reported(heartbeat.Datacenter, slo), turn);
    }

    /// <summary>Tells operators of targets that became slow for a datacenter, or recovered.</summary>
    private SloVerdict Step(SloInput input, Turn turn)
    {
        var findings = new Outbox<TargetFinding> { Watcher = turn.Outbox.Watcher };
        var verdict = _slo.Step(input, turn.Now, findings);
        foreach (var finding in findings)
            turn.Tell(new TelemetryEvent.TargetJudged(finding.Datacenter, finding.Target, finding.IsSlow));
        return verdict;
    }

    private static string Describe(RequestLatency latency)
    {
        var succeeded = latency.Samples - latency.Failed;
        if (succeeded == 0) return $"{latency.Request}: all {latency.Samples} recent requests failed";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{latency.Request}: p50 {latency.Summary.P50Ms:F1} ms, p95 {latency.Summary.P95Ms:F1} ms, "
            + $"p99 {latency.Summary.P99Ms:F1} ms of {succeeded} recent requests of all jobs"
            + $"{(latency.Failed > 0 ? $"; {latency.Failed} more failed" : "")}");
    }
}
