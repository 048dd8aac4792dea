using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Sums up a job of the ledger for a list of jobs.</summary>
internal static class LedgerJobEnding
{
    /// <summary>Null while the job runs, and if a datacenter reported what no workload can measure.</summary>
    /// <remarks>Replicas call this when they archive a job, so no outcome may make it throw.</remarks>
    public static JobEnding? Of(LedgerJob job)
    {
        if (!job.IsEnded) return null;
        var spec = job.Spec;
        var results = job.Slots.SelectMany(slot => slot.Numbers?.Workflows ?? []);
        if (results.Any(result => result.Workflow >= spec.Workflows.Count)) return null;
        try
        {
            var status = JobStatuses.Create(job, live: null);
            List<SlotWorkflow> runs = [.. status.Slots.SelectMany(slot => SlotWorkflows.Of(status, slot))];
            var judgement = JobJudgement.Of(status, job.State == JobState.Completed ? runs : []);
            Invariant.Holds(judgement.Conclusion is not null);
            var latencies =
                runs.Aggregate(LatencyHistogram.Empty, (all, run) => all.Merge(run.Stats.Latency));
            return new JobEnding(
                judgement.Conclusion.Value,
                runs.Sum(run => run.Stats.Requests),
                runs.Sum(run => run.Stats.Errors))
            {
                P95 = latencies.Count == 0 ? null : latencies.Quantile(perMillion: 950_000),
                Crossed = job.State == JobState.Completed
                    ? judgement.Thresholds.FirstOrDefault(one => one.IsCrossed)?.Threshold.Described
                    : null,
                IsUnknown = runs.TrueForAll(run => run.Stats.Requests == 0)
                    && new UnknownLoad(status, runs).Exists,
            };
        }
        catch (OverflowException)
        {
            return null;
        }
    }
}
