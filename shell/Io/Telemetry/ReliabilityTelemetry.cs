using System.Diagnostics;
using System.Diagnostics.Metrics;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>Turns events of retry budgets and best effort into log lines and counts (AD-44).</summary>
/// <remarks>Jobs are in log lines only: as labels they would make series without bound.</remarks>
internal sealed class ReliabilityTelemetry(Meter meter, ILogger logger)
{
    private readonly Counter<long> _consumed = meter.CreateCounter<long>(
        "hyperscale.retry.budget.consumed", null, "Retries granted from jobs' retry budgets");

    private readonly Counter<long> _exhausted = meter.CreateCounter<long>(
        "hyperscale.retry.budget.exhausted", null,
        "Workflows that failed because no retry was left, by reason");

    private readonly Counter<long> _completions = meter.CreateCounter<long>(
        "hyperscale.best.effort.completions", null, "Best-effort jobs completed, by reason");

    private readonly Histogram<double> _ratio = meter.CreateHistogram<double>(
        "hyperscale.best.effort.completion.ratio", null,
        "Share of a best-effort job's datacenters that completed",
        tags: null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = [0, 0.25, 0.5, 0.75, 0.9, 1] });

    private readonly Counter<long> _late = meter.CreateCounter<long>(
        "hyperscale.best.effort.late.results", null, "Results that arrived after their job's end, by policy");

    public void Begin(KeyValuePair<string, object?> manager) => _consumed.Add(0, manager);

    public void On(NodeId node, TelemetryEvent telemetry)
    {
        var label = new KeyValuePair<string, object?>("node", node.Name);
        switch (telemetry)
        {
            case TelemetryEvent.RetryGranted granted:
                NodeLog.RetryGranted(logger, node, granted.Attempt, granted.Left, granted.Cause);
                _consumed.Add(1, label);
                break;
            case TelemetryEvent.RetryBudgetExhausted exhausted:
                NodeLog.RetryBudgetExhausted(logger, node, exhausted.Attempt, exhausted.Reason);
                _exhausted.Add(1, label, new("reason", exhausted.Reason));
                break;
            case TelemetryEvent.BestEffortCompleted done:
                var reason = ReasonNames.Of(done.Reason);
                NodeLog.BestEffortCompletion(logger, node, done.Job, reason, done.Completed, done.Targets);
                _completions.Add(1, label, new("reason", reason));
                _ratio.Record((double)done.Completed / done.Targets, label);
                break;
            case TelemetryEvent.LateResult late:
                var fate = late.IsMerged ? "update_result" : "log_only";
                NodeLog.LateDatacenterResult(logger, node, late.Slot, late.Datacenter, late.State, fate);
                _late.Add(1, label, new("policy", fate));
                break;
            default:
                throw new UnreachableException($"unhandled {telemetry}");
        }
    }
}
