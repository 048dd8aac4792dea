using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Seals;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Protocol;

// The messages about slots and datacenters.
public abstract partial record Message
{
    // Gate to manager. Every command carries the fence of the job's ledger group.

    /// <param name="Key">The submission's key. A datacenter runs at most one job for each key.</param>
    /// <param name="Retries">The slot's part of the job's retry budget; null for none.</param>
    public sealed record ReserveSlot(
        [Field(1)] SlotKey Slot,
        [Field(2)] long Fence,
        [Field(3, Codec = typeof(JobFields))] JobSpec Spec,
        [Field(4)] IdempotencyKey? Key = null,
        [Field(5)] RetryShare? Retries = null) : Message, ISlotCommand
    {
        /// <summary>When the job was submitted. Slots queue in that order.</summary>
        [Field(6, Min = long.MinValue)]
        public WallTime? Submitted { get; init; }

        /// <inheritdoc cref="Replication.History"/>
        [Field(7)]
        public ClusterHistory? History { get; init; }
    }

    public sealed record StartSlot([Field(1)] SlotKey Slot, [Field(2)] long Fence) : Message, ISlotCommand
    {
        /// <summary>The key to the job's secrets. Each message that lets attempts start has it, so a manager
        /// need not store it.</summary>
        [Field(3)]
        public SealKey? Key { get; init; }
    }

    public sealed record CancelSlot(
        [Field(1)] SlotKey Slot,
        [Field(2)] long Fence,
        [Field(3, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason) : Message, ISlotCommand
    {
        [Field(4)]
        public CancelCause Cause { get; init; }
    }

    /// <summary>The slot's result is committed in the job's ledger. The manager may forget it.</summary>
    public sealed record SlotResultCommitted(
        [Field(1)] SlotKey Slot,
        [Field(2)] long Fence) : Message, ISlotCommand;

    /// <summary>Answers <see cref="RetryAsked"/> from the job's ledger.</summary>
    /// <param name="Left">Remaining retries of the job.</param>
    public sealed record RetryAnswered(
        [Field(1)] AttemptKey Attempt,
        [Field(2)] long Fence,
        [Field(3, Max = (long)RetryDecision.WorkflowExhausted)] RetryDecision Decision,
        [Field(4, Max = JobLimits.RetryBudgetMax)] int Left) : Message, ISlotCommand
    {
        SlotKey ISlotCommand.Slot => Attempt.Slot;
    }

    /// <summary>Answers <see cref="SlotHeld"/>: the slot is wanted, or was when it was asked.</summary>
    /// <remarks>A gate also sends it without a question, when it has news of the job's other slots. It
    /// then has no boot, and confirms nothing.</remarks>
    public sealed record SlotWanted(
        [Field(1)] SlotKey Slot,
        [Field(2)] long Fence,
        [Field(3)] BootId Boot,
        [Field(4)] long Question) : Message, ISlotCommand
    {
        /// <summary>Whether the job waits for other datacenters that have no workers: free cores are better
        /// used by others meanwhile.</summary>
        [Field(5)]
        public bool IsStuck { get; init; }

        /// <summary>How long until the job's other datacenters expect cores.</summary>
        [Field(6, Max = ProtocolLimits.NanosecondsMax, IsClipped = true)]
        public Duration OthersIn { get; init; }

        /// <inheritdoc cref="StartSlot.Key"/>
        [Field(7)]
        public SealKey? Key { get; init; }
    }

    /// <summary>Answers a heartbeat at once, so that the manager can measure the round trip.</summary>
    /// <param name="Coordinate">The gate's network coordinate.</param>
    public sealed partial record HeartbeatEchoed(
        [Field(1)] BootId Boot,
        [Field(2)] long Version,
        [Field(3)] NetworkCoordinate Coordinate) : Message;

    // Gate to gate.

    /// <summary>Cores that a gate has dispatched and no heartbeat shows yet.</summary>
    public sealed record DebitsTold([Field(1)] DebitReport Debits) : Message
    {
        /// <summary>Cores that it is about to dispatch, unless older jobs want them.</summary>
        [Field(2, CountMax = CoreBid.CountMax)]
        public IReadOnlyList<CoreBid> Bids { get; init; } = [];

        /// <summary>How much datacenters delay jobs (AD-45).</summary>
        [Field(3, CountMax = RoutingReport.DatacentersMax)]
        public IReadOnlyList<SharedDelay> Delays { get; init; } = [];

        // The fields 4 and 5 must not be used again.

        /// <summary>How the last jobs did in each datacenter (AD-42).</summary>
        [Field(6, CountMax = SloLimits.SharedPartsMax)]
        public IReadOnlyList<JobPart> Parts { get; init; } = [];

        [Field(7, CountMax = SloLimits.FindingsMax)]
        public IReadOnlyList<SharedFinding> Findings { get; init; } = [];
    }

    // Manager to gate.

    /// <summary>Asks for a retry of this attempt. Repeated until it is answered.</summary>
    public sealed record RetryAsked([Field(1)] AttemptKey Attempt) : Message
    {
        /// <summary>Whether no worker could take the attempt.</summary>
        [Field(2)]
        public bool HasNoWorker { get; init; }

        [Field(3, Presence.Optional)]
        public PartLack Lack { get; init; }
    }

    /// <summary>Asks whether a reserved or running slot is still wanted. If not, the answer is
    /// <see cref="CancelSlot"/>.</summary>
    /// <param name="Question">When it was asked, in nanoseconds of the manager's clock.</param>
    public sealed record SlotHeld(
        [Field(1)] SlotKey Slot,
        [Field(2)] BootId Boot,
        [Field(3)] long Question) : Message
    {
        /// <summary>Only for a slot that waits for cores.</summary>
        public CoreWait? Cores { get; init; }

        [Field(4, Max = ProtocolLimits.NanosecondsMax, IsClipped = true)]
        internal Duration? CoresIn
        {
            get => Cores?.Wait;
            init => Cores = value is { } wait ? new CoreWait(wait, 0) : null;
        }

        [Field(5)]
        internal int? Ahead
        {
            get => Cores?.Ahead;
            init => Cores = Cores is { } cores ? cores with { Ahead = value ?? 0 } : null;
        }

        [Field(8)]
        internal bool HasRoom
        {
            get => Cores?.HasRoom == true;
            init => Cores = Cores is { } cores ? cores with { HasRoom = value } : null;
        }

        /// <summary>Of each running workflow, if the slot's part may move.</summary>
        [Field(6, CountMax = JobLimits.WorkflowsMax)]
        public IReadOnlyList<IterationBound> Bounds { get; init; } = [];

        [Field(7, Presence.Optional)]
        public PartLack Lack { get; init; }
    }

    /// <summary>The datacenter has reserved the slot. Sent again when it has cores.</summary>
    /// <param name="Wait">Estimated time until the first workflows have cores; zero if they are held.</param>
    public sealed record SlotReserved(
        [Field(1)] SlotKey Slot,
        [Field(2, Max = ProtocolLimits.NanosecondsMax, IsClipped = true)] Duration Wait) : Message
    {
        /// <summary>Workflows ahead of it in the queue.</summary>
        [Field(3)]
        public int Ahead { get; init; }

        /// <inheritdoc cref="CoreWait.HasRoom"/>
        [Field(4)]
        public bool HasRoom { get; init; }
    }

    public sealed record SlotRefused(
        [Field(1)] SlotKey Slot,
        [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason) : Message;

    /// <summary>The manager cannot decide yet, because it just started to lead and is still finding its
    /// workers. The gate asks again.</summary>
    public sealed record SlotDeferred([Field(1)] SlotKey Slot) : Message;

    public sealed record SlotStarted([Field(1)] SlotKey Slot) : Message;

    /// <param name="Revision">Rises with every report after a start of the manager. A newer report replaces
    /// an older one.</param>
    public sealed record SlotProgressed(
        [Field(1)] SlotKey Slot,
        [Field(2)] BootId Boot,
        [Field(3)] long Revision,
        [Field(4, CountMax = JobLimits.WorkflowsMax)] IReadOnlyList<WorkflowProgress> Workflows) : Message
    {
        /// <summary>The view in which the sender leads.</summary>
        [Field(5)]
        public long View { get; init; }

        internal static void Write(FieldWriter writer, SlotProgressed progressed) =>
            ProgressCodec.Write(writer, progressed);
    }

    /// <summary>Repeated until <see cref="SlotResultCommitted"/> arrives.</summary>
    public sealed record SlotFinished(
        [Field(1)] SlotKey Slot,
        [Field(2, Codec = typeof(JobFields))] SlotOutcome Outcome) : Message
    {
        /// <summary>How long the slot waited for cores or gates, and ran, by its manager's clock.</summary>
        [Field(3, Max = Duration.MillisecondsMax, InMilliseconds = true)]
        public Duration Held { get; init; }

        /// <summary>How its requests did (AD-42).</summary>
        [Field(4, CountMax = SloLimits.PartRequestsMax)]
        public IReadOnlyList<RequestLatency> Requests { get; init; } = [];
    }

    /// <summary>The manager does not lead its datacenter. <paramref name="Primary"/> leads in
    /// <paramref name="View"/>, the newest view that it knows.</summary>
    public sealed record NotPrimary(
        [Field(1)] SlotKey Slot,
        [Field(2)] NodeId Primary,
        [Field(3)] long View) : Message;

    /// <summary>A manager's regular report. It is not acknowledged.</summary>
    /// <param name="View">View of the datacenter's ledger. If two managers both claim to lead, the higher
    /// view is right.</param>
    /// <param name="QueuedWorkflows">Workflows of started slots that wait for cores.</param>
    public sealed partial record ManagerHeartbeat(
        [Field(1, Max = JobLimits.NameLengthMax)] string Datacenter,
        [Field(2)] BootId Boot,
        [Field(3)] long Version,
        [Field(4)] bool IsPrimary,
        [Field(10)] long View,
        [Field(5, Max = ProtocolLimits.WorkersMax)] int Workers,
        [Field(6, Max = ProtocolLimits.DatacenterCoresMax)] int CoresTotal,
        [Field(7, Max = ProtocolLimits.DatacenterCoresMax)] int CoresFree,
        [Field(8, Max = ProtocolLimits.DatacenterCoresMax)] int LargestWorkerCores,
        [Field(9, Max = ProtocolLimits.DatacenterCoresMax)] int QueuedWorkflows) : Message
    {
        // Field 17 must not be used again.

        /// <summary>All cores of each worker; null if the manager does not lead.</summary>
        [Field(18)]
        public CoresByWorker? Sizes { get; init; }

        /// <summary>Free cores of each worker, without the held ones; null if it does not lead.</summary>
        [Field(19)]
        public CoresByWorker? Free { get; init; }

        /// <summary>Free cores that only earlier or short jobs may have; null where there are none.</summary>
        [Field(16)]
        public CoresHeld? Held { get; init; }

        /// <summary>Free cores that later jobs with several datacenters may not have.</summary>
        [Field(22, CountMax = CoreBid.CountMax)]
        public IReadOnlyList<CoreBid> Offered { get; init; } = [];

        /// <summary>What runs and waits (AD-43); null unless it leads and knows all its workers.</summary>
        [Field(11)]
        public HeartbeatCapacity? Capacity { get; init; }

        /// <summary>Latencies of jobs with targets; null if the manager does not lead.</summary>
        [Field(15)]
        public DatacenterSlo? Slo { get; init; }

        /// <summary>The manager's network coordinate; null if unknown.</summary>
        [Field(12)]
        public NetworkCoordinate? Coordinate { get; init; }

        /// <summary>The last round trip to the receiving gate.</summary>
        [Field(13, Max = ProtocolLimits.NanosecondsMax, IsClipped = true)]
        public Duration? Rtt { get; init; }

        /// <summary>What this manager knows of the workers' resources; null if nothing.</summary>
        [Field(14)]
        public ClusterResources? Resources { get; init; }

        /// <summary>This manager and its workers, if they drain.</summary>
        [Field(20, CountMax = DrainingNode.CountMax, IsClipped = true)]
        public IReadOnlyList<DrainingNode> Draining { get; init; } = [];

        /// <summary>How the manager and its workers are.</summary>
        [Field(23)]
        public ManagerReport? Report { get; init; }

        /// <summary>Whether the receiving gate's last echo is missing.</summary>
        [Field(24)]
        public bool MissesEcho { get; init; }

        /// <summary>Which disks keep the datacenter's ledger from committing; null if none do.</summary>
        [Field(25, Max = NodeReport.NoteLengthMax, IsClipped = true)]
        public string? DiskTrouble { get; init; }

        [Field(26, CountMax = RunningLoad.CountMax)]
        public IReadOnlyList<RunningLoad> Loads { get; init; } = [];

        /// <summary>The jobs that run, and have no known host for <see cref="Loads"/>.</summary>
        [Field(27, CountMax = RunningLoad.CountMax)]
        public IReadOnlyList<OtherJob> JobsWithoutHost { get; init; } = [];

        /// <inheritdoc cref="Replication.History"/>
        [Field(28)]
        public ClusterHistory? History { get; init; }

        /// <summary>False in release 0.11.1, whose managers need a job's secrets as plain text.</summary>
        [Field(29)]
        public bool OpensSeals { get; init; }

        /// <summary>The load tools that none of its workers has.</summary>
        [Field(30, CountMax = ProtocolLimits.ToolsMax, Max = JobLimits.NameLengthMax)]
        public IReadOnlyList<string> MissingTools { get; init; } = [];
    }
}
