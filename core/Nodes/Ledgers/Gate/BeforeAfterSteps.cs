using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Decides the status of a job's <c>before</c> and <c>after</c> steps. Each runs as a child: a job
/// with one slot and one workflow, which no client sees.</summary>
internal static class BeforeAfterSteps
{
    /// <param name="reason">Why the child has ended.</param>
    public static (BeforeAfterStatus Status, IReadOnlyList<GivenValue> Given) ResultOf(
        LedgerJob child, string reason, bool givesValues)
    {
        var slot = child.Slots[0];
        var status = new BeforeAfterStatus(BeforeAfterState.Failed, JobLimits.Clip(reason))
        {
            Datacenter = slot.Datacenter.Length > 0 ? slot.Datacenter : null,
        };
        if (slot.Stage == SlotStage.Starting)
            return (status with { Reason = $"{slot.Datacenter} did not report; some may have run" }, []);
        if (slot.Outcome?.Workflows is not [var result, ..])
            return (child.IsCancelling ? new(BeforeAfterState.Skipped, "the job was cancelled") : status, []);

        var stats = NumbersOf(result);
        status = status with { Worker = result.Worker, Attempts = result.Attempts, Stats = stats };
        if (result.Outcome.State != AttemptState.Completed)
            return (status with { Reason = result.Outcome.Reason }, []);
        return (givesValues ? GivenValue.Decode(result.Outcome.Output.Span) : []) is { } given
            ? (status with { State = BeforeAfterState.Completed, Reason = "" }, given)
            : (status with { Reason = "their values cannot be read" }, []);
    }

    /// <summary>The job as it stays after its end: without values, and without steps that wait.</summary>
    public static LedgerJob Ended(LedgerJob job, ref string reason, GroupEntry entry)
    {
        if (job.Once is not { } once) return job;
        Invariant.Holds(once.Child is null);
        if (once.After is { State: BeforeAfterState.Failed }) reason += "; its after steps failed";
        if (once.After is { State: BeforeAfterState.Skipped }) reason += "; its after steps did not run";
        var why = once.Before is null ? "no load has started" : "the before steps did not succeed";
        return job.With(
            once with
            {
                Before = Skipped(once.Before, "the job has ended"),
                After = Skipped(once.After, why),
                Given = [],
            },
            entry.Op);
    }

    public static LedgerJob WithoutAfter(
        LedgerJob job, LedgerBeforeAfter once, string reason, GroupEntry entry) =>
        job.With(once with { After = Skipped(once.After, reason) }, entry.Op);

    private static BeforeAfterStatus? Skipped(BeforeAfterStatus? steps, string reason) =>
        steps is { IsOpen: true }
            ? new BeforeAfterStatus(BeforeAfterState.Skipped, JobLimits.Clip(reason))
            : steps;

    // Every replica applies the entry, so no outcome may make it throw.
    private static AttemptStats NumbersOf(WorkflowResult result)
    {
        try
        {
            return result.Stats;
        }
        catch (OverflowException)
        {
            return result.Outcome.Stats;
        }
    }
}
