using System.Diagnostics;
using System.Diagnostics.Metrics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>Turns events of routing into log lines and numbers (AD-43, AD-45).</summary>
internal sealed class RoutingTelemetry(Meter meter, ILogger logger)
{
    private readonly Counter<long> _routed = meter.CreateCounter<long>(
        "hyperscale.jobs.routed", null, "Jobs routed, by outcome and reason");

    private readonly Counter<long> _spilled = meter.CreateCounter<long>(
        "hyperscale.jobs.spilled", null, "Datacenters that jobs avoided because of too few free cores");

    private readonly SubjectGauge _observed = new(
        meter, "hyperscale.route.learning.observed.latency", "s", "Mean time that a datacenter adds to a job",
        "dc");

    private readonly SubjectGauge _blended = new(
        meter, "hyperscale.route.learning.blended.latency", "s",
        "Observed latency blended with the predicted one", "dc");

    private readonly SubjectGauge _confidence = new(
        meter, "hyperscale.route.learning.confidence", null, "Weight of the observed latency, 0 to 1", "dc");

    private readonly SubjectGauge _samples = new(
        meter, "hyperscale.route.learning.samples", null, "Number of results behind the observed latency",
        "dc");

    private readonly Counter<long> _sloHealthChanges = meter.CreateCounter<long>(
        "hyperscale.slo.health.changes", null, "Targets that became slow for a datacenter, or normal again");

    public void Begin(KeyValuePair<string, object?> gate) => _spilled.Add(0, gate);

    public void On(NodeId node, TelemetryEvent telemetry)
    {
        var label = new KeyValuePair<string, object?>("node", node.Name);
        switch (telemetry)
        {
            case TelemetryEvent.JobRouted routed:
                OnRouted(node, routed);
                _routed.Add(
                    1, label, new("outcome", routed.Outcome.ToString()),
                    new("reason", RoutingNames.Of(routed.Reason)));
                if (routed.Spilled.Count > 0) _spilled.Add(routed.Spilled.Count, label);
                break;
            case TelemetryEvent.SlotSpilled spilled:
                NodeLog.JobSpilled(logger, node, $"{spilled.Slot.Job}", spilled.Datacenter);
                _spilled.Add(1, label);
                break;
            case TelemetryEvent.LatencyObserved observed:
                OnLatency(node, observed);
                break;
            case TelemetryEvent.ObservationsDecayed decayed:
                OnDecayed(node, decayed.Datacenter);
                break;
            case TelemetryEvent.TargetJudged judged:
                if (judged.IsSlow) NodeLog.TargetSlow(logger, node, judged.Datacenter, judged.Target);
                else NodeLog.TargetAlike(logger, node, judged.Datacenter, judged.Target);
                var health = judged.IsSlow ? DatacenterHealth.Degraded : DatacenterHealth.Healthy;
                _sloHealthChanges.Add(1, label, new("health", health.ToString()));
                break;
            case TelemetryEvent.LatenciesDropped dropped:
                NodeLog.LatenciesDropped(logger, node, dropped.Attempt);
                break;
            default:
                throw new UnreachableException($"unhandled {telemetry}");
        }
    }

    private void OnLatency(NodeId node, TelemetryEvent.LatencyObserved observed)
    {
        var datacenter = observed.Datacenter;
        NodeLog.ObservedLatencyRecorded(logger, node, datacenter, observed.ObservedMs, observed.Samples);
        NodeLog.BlendedLatencyComputed(logger, node, datacenter, observed.BlendedMs, observed.Confidence);
        _observed.Record(node, datacenter, observed.ObservedMs / 1000.0);
        _blended.Record(node, datacenter, observed.BlendedMs / 1000.0);
        _confidence.Record(node, datacenter, observed.Confidence);
        _samples.Record(node, datacenter, observed.Samples);
    }

    private void OnDecayed(NodeId node, string datacenter)
    {
        NodeLog.StaleObservationsDecayed(logger, node, datacenter);
        _observed.End(node, datacenter);
        _blended.End(node, datacenter);
        _samples.End(node, datacenter);
        _confidence.Record(node, datacenter, 0);
    }

    private void OnRouted(NodeId node, TelemetryEvent.JobRouted routed)
    {
        var (to, reason) = (string.Join(", ", routed.Datacenters), RoutingNames.Of(routed.Reason));
        switch (routed.Outcome)
        {
            case RoutingOutcome.Routed:
                NodeLog.JobRouted(logger, node, routed.Name, to, reason);
                break;
            case RoutingOutcome.Queued:
                NodeLog.JobQueued(logger, node, routed.Name, to, reason);
                break;
            case RoutingOutcome.Degraded:
                NodeLog.JobRoutedDegraded(logger, node, routed.Name, to, reason);
                break;
            case RoutingOutcome.Failed:
                NodeLog.JobNotRouted(logger, node, routed.Name);
                break;
            default:
                throw new UnreachableException($"unhandled {routed.Outcome}");
        }

        if (routed.Spilled.Count > 0)
            NodeLog.JobSpilled(logger, node, routed.Name, string.Join(", ", routed.Spilled));
    }
}
