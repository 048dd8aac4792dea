using System.Globalization;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <content>Latencies of jobs and what they say about datacenters.</content>
public sealed partial class DatacenterRouting
{
    /// <summary>What is known of a datacenter's latencies; null if nothing is, or it is too old.</summary>
    public SloView? SloOf(string datacenter, Instant now) => _slo.ViewOf(datacenter, now);

    /// <summary>The latencies of a job's requests in its datacenters, as text.</summary>
    public IReadOnlyList<string> SloLines(JobSpec spec, IEnumerable<string> datacenters, Instant now)
    {
        var requests = RequestsOf(spec.Workflows).Distinct(StringComparer.Ordinal).ToList();
        var lines = new List<string>();
        foreach (var datacenter in datacenters)
        {
            foreach (var request in requests)
                if (_slo.Find(datacenter, request, now) is { } known)
                    lines.Add($"{datacenter}: {Describe(known)}");
            foreach (var target in requests.Select(RequestName.TargetOf).Distinct(StringComparer.Ordinal))
                if (_slo.StandingOf(datacenter, [target], now) == TargetStanding.Slow)
                    lines.Add($"{datacenter}: {target} responds slower here than in other datacenters");
        }

        return lines;
    }

    /// <summary>Tells operators of targets that became slow for the datacenter, or recovered.</summary>
    private void RecordLatencies(Message.ManagerHeartbeat heartbeat, Turn turn)
    {
        if (!heartbeat.IsPrimary || heartbeat.Slo is not { } slo) return;
        var findings = new Outbox<TargetFinding>();
        _slo.Step(new SloInput.Reported(heartbeat.Datacenter, slo), turn.Now, findings);
        foreach (var finding in findings)
            turn.Tell(new TelemetryEvent.TargetJudged(finding.Datacenter, finding.Target, finding.IsSlow));
    }

    /// <summary>Names of the requests that workflows send.</summary>
    private static IEnumerable<string> RequestsOf(IReadOnlyList<WorkflowSpec> workflows) =>
        workflows.Select(workflow => workflow.Http).OfType<HttpSpec>()
            .Select(request => RequestName.Of(request.Method, request.Url));

    private static string Describe(RequestLatency latency) => string.Create(
        CultureInfo.InvariantCulture,
        $"{latency.Request}: p50 {latency.P50Ms:F1} ms, p95 {latency.P95Ms:F1} ms, "
        + $"p99 {latency.P99Ms:F1} ms of {latency.Samples} requests");
}
