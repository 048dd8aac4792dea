using Hyperscale.Det.Reports;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Ledgers.Gate;

/// <summary>Sums up a job of the ledger for a list of jobs.</summary>
internal static class LedgerJobEnding
{
    /// <summary>Null while the job runs, and if a datacenter reported what no workload can measure.</summary>
    /// <remarks>Replicas call this when they archive a job, so no outcome may make it throw.</remarks>
    public static JobEnding? Of(LedgerJob job)
    {
        if (!job.IsEnded) return null;
        var (spec, runs) = (job.Spec, new List<WorkflowRun>());
        try
        {
            foreach (var slot in job.Slots)
            {
                foreach (var result in slot.Outcome?.Workflows ?? [])
                {
                    if (result.Workflow >= spec.Workflows.Count) return null;
                    runs.Add(WorkflowRun.Of(
                        slot.Datacenter, slot.Outcome!.State, spec.Workflows[result.Workflow], result));
                }
            }

            var judgement = JobJudgement.Of(
                spec, job.State, job.State == JobState.Completed ? runs : [], job.Terms.MaxMissingLoad,
                isAborted: job.Crossed is not null, job.IsRestored);
            return new JobEnding(
                judgement.Conclusion!.Value,
                runs.Sum(run => run.Stats.Requests),
                runs.Sum(run => run.Stats.Errors))
            {
                IsUnknown = runs.All(run => run.Stats.Requests == 0)
                    && spec.Workflows.Any(workflow => workflow.MakesLoad)
                    && (job.IsRestored || job.Slots.Any(job.LacksNumbersOf)
                        || runs.Any(run => run.IsUnheard)),
            };
        }
        catch (OverflowException)
        {
            return null;
        }
    }
}
