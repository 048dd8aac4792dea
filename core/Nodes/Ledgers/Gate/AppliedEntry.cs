using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>A committed entry about one job, and what it did to the job.</summary>
/// <param name="Before">Null if the ledger did not have the job.</param>
/// <param name="After">Null if the ledger does not have it now.</param>
internal readonly record struct AppliedEntry(
    JobId Job, JobCommand Command, JobVerdict Verdict, LedgerJob? Before, LedgerJob? After)
{
    /// <summary>The slot that the entry is about; null if it is about the whole job.</summary>
    public SlotKey? Slot => IsIndirect ? null : (Command as IAboutSlot)?.Slot;

    /// <summary>Whether the entry names the job's parent or child, and not the job.</summary>
    public bool IsIndirect { get; init; }

    public bool HasChanged => !ReferenceEquals(Before, After);

    /// <summary>The job that a command is about; null if it is about none that exists.</summary>
    public static JobId? JobOf(JobCommand command) => command switch
    {
        IAboutSlot about => about.Slot.Job,
        JobCommand.CancelRequested cancel => cancel.Job,
        JobCommand.DeadlineReached deadline => deadline.Job,
        JobCommand.JobUnplaceable unplaceable => unplaceable.Job,
        JobCommand.JobWithdrawn withdrawn => withdrawn.Job,
        JobCommand.JobHeld held => held.Job,
        JobCommand.JobResumed resumed => resumed.Job,
        JobCommand.OnceStarted started => started.Job,
        _ => null,
    };
}
