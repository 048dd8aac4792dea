using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>The entries of a job ledger. A job's id is the group and op of the entry that created
/// it.</summary>
[Encoded(typeof(JobCommandKind))]
public abstract partial record JobCommand
{
    private JobCommand() { }

    /// <summary>A job was submitted. Its id is the entry's group and op; its submission time is the entry's
    /// stamp.</summary>
    /// <param name="Reserved">The key that it takes, if that is still free; old entries can lack one.</param>
    /// <param name="Terms">The job's limits.</param>
    public sealed partial record JobCreated(JobSpec Spec, IdempotencyReservedEvent? Reserved, JobTerms Terms)
        : JobCommand
    {
        /// <summary>Datacenters for the first slots, in order, each under epoch 1. This saves a
        /// <see cref="SlotAssigned"/> for each. Other slots are assigned later.</summary>
        public IReadOnlyList<string> Datacenters { get; init; } = [];

        /// <summary>The name of the token that submitted it; null without one.</summary>
        public string? Owner { get; init; }

        /// <summary>Why the job goes to other datacenters than usual.</summary>
        public IReadOnlyList<DecisionNote> Notes { get; init; } = [];

        /// <summary>The spec as the entry has it; null unless it was decoded with a cache.</summary>
        internal StoredSpec? Stored { get; init; }

        // Its codec is written by hand, because the spec may come from a cache.
        internal static void Write(FieldWriter writer, JobCreated created) =>
            JobCommandCodec.WriteCreated(writer, created);

        internal static JobCreated? Read(ref FieldReader reader) =>
            JobCommandCodec.ReadCreated(ref reader, specs: null);
    }

    /// <summary>The submission is invalid. Its key is rejected.</summary>
    public sealed record JobRefused(
        [Field(1)] IdempotencyReservedEvent Reserved,
        [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason) : JobCommand;

    /// <summary>Gives up a job with a pending key, because no datacenter took it in time. The job ends, and
    /// its key is free again.</summary>
    public sealed record JobWithdrawn(
        [Field(1)] JobId Job,
        [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason) : JobCommand;

    /// <summary>Forgets old keys of the group.</summary>
    public sealed record KeysExpired([Field(1)] KeyRetention Retention) : JobCommand;

    /// <summary>Forgets old ended jobs of the group. The first such entry gives the group an
    /// archive.</summary>
    /// <param name="Retention">How long a job is kept after its end; zero for no limit.</param>
    /// <param name="BytesMax">Most bytes of the group's archive files.</param>
    public sealed record JobsExpired([Field(1)] Duration Retention, [Field(2)] long BytesMax) : JobCommand
    {
        internal bool Covers(WallTime ended, WallTime stamp) =>
            Retention > Duration.Zero && KeyRetention.IsOver(Retention, ended, stamp);
    }

    /// <summary>A quorum has these ended jobs in a file, so they leave memory.</summary>
    /// <param name="Ops">The ops in their ids, rising.</param>
    public sealed record JobsArchived(
        [Field(1)] FileId File,
        [Field(2, Codec = typeof(ArchiveFile))] IReadOnlyList<long> Ops) : JobCommand;

    /// <summary>Assigns the slot to a datacenter, under the next epoch.</summary>
    public sealed record SlotAssigned(
        [Field(1)] SlotKey Slot,
        [Field(2, Max = JobLimits.NameLengthMax)] string Datacenter) : JobCommand, IAboutSlot
    {
        /// <summary>Why a job goes there that got no datacenters when it was created.</summary>
        [Field(3, CountMax = DecisionNote.StoredMax)]
        public IReadOnlyList<DecisionNote> Notes { get; init; } = [];
    }

    /// <summary>The datacenter reserved the slot, which waits for cores. The client gets its answer now;
    /// nothing has started.</summary>
    public sealed record SlotWaiting([Field(1)] SlotKey Slot) : JobCommand, IAboutSlot;

    /// <summary>Moves a waiting slot to another datacenter, under the next epoch. The slot was never
    /// started.</summary>
    public sealed record SlotMoved(
        [Field(1)] SlotKey Slot,
        [Field(2, Max = JobLimits.NameLengthMax)] string Datacenter) : JobCommand, IAboutSlot
    {
        /// <summary>Why it moves.</summary>
        [Field(3)]
        public DecisionNote? Note { get; init; }
    }

    /// <summary>The datacenter holds the slot's cores and may now be told to start it.</summary>
    public sealed record SlotStarting([Field(1)] SlotKey Slot) : JobCommand, IAboutSlot;

    /// <summary>The datacenter will never run the slot under this epoch.</summary>
    public sealed record SlotReleased(
        [Field(1)] SlotKey Slot,
        [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason) : JobCommand, IAboutSlot;

    public sealed record SlotReported(
        [Field(1)] SlotKey Slot,
        [Field(2, Codec = typeof(JobFields))] SlotOutcome Outcome) : JobCommand, IAboutSlot
    {
        /// <summary>Whether the outcome also counts if the job has ended as cancelled.</summary>
        [Field(3)]
        public bool JoinsCancelled { get; init; }

        /// <inheritdoc cref="JobStatus.SharedWith"/>
        [Field(4, CountMax = OtherJob.CountMax)]
        public IReadOnlyList<OtherJob> SharedWith { get; init; } = [];
    }

    /// <summary>Raises the bounds of a slot that may move, or keeps its newest numbers.</summary>
    public sealed record SlotSaved(
        [Field(1)] SlotKey Slot,
        [Field(2, CountMax = JobLimits.WorkflowsMax)] IReadOnlyList<IterationBound> Bounds,
        [Field(3, Codec = typeof(JobFields))] SlotOutcome? Numbers) : JobCommand, IAboutSlot;

    /// <summary>The slot's load has surely stopped. A new slot gets the rest of its part, for one retry.
    /// </summary>
    /// <param name="Outcome">Its last known numbers.</param>
    public sealed record SlotLost(
        [Field(1)] SlotKey Slot,
        [Field(2, Codec = typeof(JobFields))] SlotOutcome Outcome) : JobCommand, IAboutSlot
    {
        /// <summary>Whether all its load has stopped in order. Such a move takes no retry.</summary>
        [Field(3)]
        public bool IsHandedOver { get; init; }

        /// <summary>Whether its datacenter has new managers. Then a part that may not move goes on there.
        /// </summary>
        [Field(4)]
        public bool IsForgotten { get; init; }
    }

    /// <summary>Counts a retry for this attempt.</summary>
    public sealed record RetryCounted([Field(1)] AttemptKey Attempt) : JobCommand, IAboutSlot
    {
        SlotKey IAboutSlot.Slot => Attempt.Slot;
    }

    public sealed record CancelRequested([Field(1)] JobId Job) : JobCommand
    {
        /// <summary>The threshold that can no longer hold, as text; null if a client cancels.</summary>
        [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)]
        public string? Crossed { get; init; }

        /// <summary>Whether a held job ends without its <c>after</c> steps.</summary>
        [Field(3)]
        public bool SkipsAfter { get; init; }

        /// <inheritdoc cref="JobStatus.CancelledBy"/>
        [Field(4, Max = JobLimits.ReasonLengthMax, IsClipped = true)]
        public string? By { get; init; }

        /// <summary>Whether a trial of <c>limit</c> keeps <see cref="By"/> although its load has ended. Its
        /// search reads that before the next trial.</summary>
        [Field(5)]
        public bool EndsSearch { get; init; }
    }

    /// <summary>The job comes from a backup, so no datacenter has its slots. It gets none until
    /// <see cref="JobResumed"/>. Only a restore writes this entry.</summary>
    public sealed record JobHeld([Field(1)] JobId Job) : JobCommand;

    /// <summary>An operator lets a held job run.</summary>
    public sealed record JobResumed([Field(1)] JobId Job) : JobCommand;

    /// <summary>It is time for the job's <c>before</c> or <c>after</c> steps. They run as a child job, whose
    /// id is the entry's group and op.</summary>
    /// <remarks>The child has one slot and one workflow, and no client sees it. The entry that ends it drops
    /// it, and gives its result and values to the parent. A parent whose load is over stays in
    /// <c>Cancelling</c> until <c>after</c> has ended.</remarks>
    public sealed record OnceStarted([Field(1)] JobId Job) : JobCommand;

    /// <summary>The job has reached its deadline.</summary>
    public sealed record DeadlineReached([Field(1)] JobId Job) : JobCommand
    {
        /// <summary>The datacenters that were heard, and in which the job only waited for cores.</summary>
        [Field(2, CountMax = JobLimits.DatacentersMax, Max = JobLimits.ReasonLengthMax)]
        public IReadOnlyList<string> Waiting { get; init; } = [];
    }

    /// <summary>The leader has judged an ended job.</summary>
    /// <param name="ChangedOp">Of the job that was judged. A late result makes the entry stale.</param>
    /// <param name="Verdict">Null if its numbers cannot be judged.</param>
    public sealed record JobJudged(
        [Field(1)] JobId Job, [Field(2, Min = 1)] long ChangedOp, [Field(3)] Verdict? Verdict) : JobCommand;

    /// <summary>Every gate of the group has told this minor version of the protocol.</summary>
    public sealed record VersionRaised([Field(1, Min = 1, Max = 1_000_000)] int Minor) : JobCommand;

    /// <summary>No datacenter can run the job. Nothing of it has started.</summary>
    public sealed record JobUnplaceable(
        [Field(1)] JobId Job,
        [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason) : JobCommand
    {
        /// <summary>Whether the job has stopped a node. It then fails at once, also if it has started.
        /// </summary>
        [Field(3)]
        public bool IsInternalError { get; init; }
    }
}

/// <summary>An entry about one slot of a job.</summary>
public interface IAboutSlot
{
    SlotKey Slot { get; }
}

/// <summary>What an entry did to a job ledger.</summary>
public enum JobVerdict : byte
{
    Applied,

    /// <summary>The ledger already says so; nothing changed.</summary>
    Duplicate,

    /// <summary>From an older epoch of its slot; nothing changed.</summary>
    Stale,

    /// <summary>There is no such job, or it was dropped; nothing changed.</summary>
    UnknownJob,

    /// <summary>The job has no such slot; nothing changed.</summary>
    UnknownSlot,

    /// <summary>The job had already ended. Its state and results stay; an open slot is closed.</summary>
    Late,

    /// <summary>The job is being cancelled, so nothing new can start; nothing changed.</summary>
    Cancelling,

    /// <summary>Nothing changed: the slot is in another stage, the datacenter is already used, the key
    /// belongs to another submission, or no retry is left.</summary>
    Conflict,

    /// <summary>The submission's key has expired; nothing changed.</summary>
    KeyExpired,
}
