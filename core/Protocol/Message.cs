using Hyperscale.Det.Capacity;
using Hyperscale.Det.Files;
using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Membership;
using Hyperscale.Det.Reliability;
using Hyperscale.Det.Replication;
using Hyperscale.Det.Resources;
using Hyperscale.Det.Results;
using Hyperscale.Det.Slo;

namespace Hyperscale.Det.Protocol;

/// <summary>Everything that travels between nodes.</summary>
public abstract record Message
{
    private Message() { }

    // Client and gate, gate and gate.

    /// <summary>Asks a gate. A gate that does not lead the job's group forwards the call with one more
    /// hop.</summary>
    public sealed record ClientCall(long CallId, int Hops, ClientRequest Request) : Message;

    public sealed record ClientAnswer(long CallId, ClientResponse Response) : Message;

    // Gate to manager. Every command carries the fence of the job's ledger group.

    /// <param name="Key">The submission's key. A datacenter runs at most one job for each key.</param>
    /// <param name="Retries">The slot's part of the job's retry budget; null for none.</param>
    public sealed record ReserveSlot(
        SlotKey Slot, long Fence, JobSpec Spec, IdempotencyKey? Key = null, RetryShare? Retries = null)
        : Message, ISlotCommand
    {
        /// <summary>When the job was submitted. Slots queue in that order.</summary>
        public WallTime? Submitted { get; init; }
    }

    public sealed record StartSlot(SlotKey Slot, long Fence) : Message, ISlotCommand;

    public sealed record CancelSlot(SlotKey Slot, long Fence, string Reason) : Message, ISlotCommand;

    /// <summary>The slot's result is committed in the job's ledger. The manager may forget it.</summary>
    public sealed record SlotResultCommitted(SlotKey Slot, long Fence) : Message, ISlotCommand;

    /// <summary>Answers <see cref="RetryAsked"/> from the job's ledger.</summary>
    /// <param name="Left">Remaining retries of the job.</param>
    public sealed record RetryAnswered(AttemptKey Attempt, long Fence, RetryDecision Decision, int Left)
        : Message, ISlotCommand
    {
        SlotKey ISlotCommand.Slot => Attempt.Slot;
    }

    /// <summary>Answers <see cref="SlotHeld"/>: the slot is wanted, or was when it was asked.</summary>
    public sealed record SlotWanted(SlotKey Slot, long Fence, BootId Boot, long Question)
        : Message, ISlotCommand
    {
        /// <summary>Whether the job waits for other datacenters that have no workers: free cores are better
        /// used by others meanwhile.</summary>
        public bool IsStuck { get; init; }

        /// <summary>How long until the job's other datacenters expect cores.</summary>
        public Duration OthersIn { get; init; }
    }

    /// <summary>Answers a heartbeat at once, so that the manager can measure the round trip.</summary>
    /// <param name="Coordinate">The gate's network coordinate.</param>
    public sealed record HeartbeatEchoed(BootId Boot, long Version, NetworkCoordinate Coordinate) : Message;

    // Gate to gate.

    /// <summary>Cores that a gate has dispatched and no heartbeat shows yet.</summary>
    public sealed record DebitsTold(DebitReport Debits) : Message
    {
        /// <summary>Cores that it is about to dispatch, unless older jobs want them.</summary>
        public IReadOnlyList<CoreBid> Bids { get; init; } = [];
    }

    // Manager to gate.

    /// <summary>Asks for a retry of this attempt. Repeated until it is answered.</summary>
    public sealed record RetryAsked(AttemptKey Attempt) : Message;

    /// <summary>Asks whether a reserved or running slot is still wanted. If not, the answer is
    /// <see cref="CancelSlot"/>.</summary>
    /// <param name="Question">When it was asked, in nanoseconds of the manager's clock.</param>
    public sealed record SlotHeld(SlotKey Slot, BootId Boot, long Question) : Message
    {
        /// <summary>Only for a slot that waits for cores.</summary>
        public CoreWait? Cores { get; init; }
    }

    /// <summary>The datacenter has reserved the slot. Sent again when it has cores.</summary>
    /// <param name="Wait">Estimated time until the first workflows have cores; zero if they are held.</param>
    public sealed record SlotReserved(SlotKey Slot, Duration Wait) : Message
    {
        /// <summary>Workflows ahead of it in the queue.</summary>
        public int Ahead { get; init; }
    }

    public sealed record SlotRefused(SlotKey Slot, string Reason) : Message;

    /// <summary>The manager cannot decide yet, because it just started to lead and is still finding its
    /// workers. The gate asks again.</summary>
    public sealed record SlotDeferred(SlotKey Slot) : Message;

    public sealed record SlotStarted(SlotKey Slot) : Message;

    /// <param name="Revision">Rises with every report after a start of the manager. A newer report replaces
    /// an older one.</param>
    public sealed record SlotProgressed(
        SlotKey Slot, BootId Boot, long Revision, IReadOnlyList<WorkflowProgress> Workflows) : Message;

    /// <summary>Repeated until <see cref="SlotResultCommitted"/> arrives.</summary>
    public sealed record SlotFinished(SlotKey Slot, SlotOutcome Outcome) : Message
    {
        /// <summary>How long the datacenter had the slot, by its manager's clock.</summary>
        public Duration Held { get; init; }
    }

    /// <summary>The manager does not lead its datacenter. <paramref name="Primary"/> leads in
    /// <paramref name="View"/>, the newest view that it knows.</summary>
    public sealed record NotPrimary(SlotKey Slot, NodeId Primary, long View) : Message;

    /// <summary>A manager's regular report. It is not acknowledged.</summary>
    /// <param name="View">View of the datacenter's ledger. If two managers both claim to lead, the higher
    /// view is right.</param>
    /// <param name="QueuedWorkflows">Workflows of started slots that wait for cores.</param>
    public sealed record ManagerHeartbeat(
        string Datacenter,
        BootId Boot,
        long Version,
        bool IsPrimary,
        long View,
        int Workers,
        int CoresTotal,
        int CoresFree,
        int LargestWorkerCores,
        int QueuedWorkflows) : Message
    {
        /// <summary>Most free cores of one worker; null where it is not told.</summary>
        public int? LargestFree { get; init; }

        /// <summary>All cores of each worker; null where they are not told.</summary>
        public CoresByWorker? Sizes { get; init; }

        /// <summary>Free cores of each worker, without the held ones; null where they are not told.</summary>
        public CoresByWorker? Free { get; init; }

        /// <summary>Free cores that only earlier or short jobs may have; null where there are none.</summary>
        public CoresHeld? Held { get; init; }

        /// <summary>Free cores that later jobs with several datacenters may not have.</summary>
        public IReadOnlyList<CoreBid> Offered { get; init; } = [];

        /// <summary>What runs and waits, and when cores become free (AD-43); null from one that does not
        /// lead, or leads too newly to know all its workers.</summary>
        public HeartbeatCapacity? Capacity { get; init; }

        /// <summary>Latencies of jobs with targets; null if the manager does not lead.</summary>
        public DatacenterSlo? Slo { get; init; }

        /// <summary>The manager's network coordinate; null if unknown.</summary>
        public NetworkCoordinate? Coordinate { get; init; }

        /// <summary>The last round trip to the receiving gate.</summary>
        public Duration? Rtt { get; init; }

        /// <summary>Resources of the datacenter's workers, as far as this manager knows; null if
        /// unknown.</summary>
        public ClusterResources? Resources { get; init; }

        /// <summary>This manager and its workers, if they drain.</summary>
        public IReadOnlyList<DrainingNode> Draining { get; init; } = [];

        /// <summary>The sender's minor version of the protocol; 0 from 4.0, which does not tell it.</summary>
        public int Minor { get; init; }
    }

    // Manager to worker. Every command carries the fence of the datacenter's ledger.

    /// <param name="Boot">The worker's boot. A later boot must not run the attempt.</param>
    public sealed record StartAttempt(AttemptKey Attempt, long Fence, BootId Boot, WorkflowSpec Workflow)
        : Message;

    public sealed record StopAttempt(AttemptKey Attempt, long Fence, string Reason) : Message;

    /// <summary>The attempt's outcome is committed in the datacenter's ledger. The worker may forget
    /// it.</summary>
    public sealed record AttemptResultCommitted(AttemptKey Attempt) : Message;

    /// <summary>Renews the worker's lease, counted from when it sent the heartbeat. From now on, the worker
    /// ignores lower fences.</summary>
    public sealed record HeartbeatAnswered(long Sequence, Duration LeaseTerm, long Fence) : Message;

    // Worker to manager.

    public sealed record WorkerHeartbeat(
        BootId Boot, long Sequence, int Cores, IReadOnlyList<AttemptInventory> Attempts) : Message
    {
        /// <summary>The worker's resource use; null before the first measurement.</summary>
        public WorkerResourceReport? Resources { get; init; }

        /// <summary>What a draining worker still has to do; empty if it may stop, null if it does not
        /// drain.</summary>
        public string? Draining { get; init; }
    }

    public sealed record AttemptAccepted(AttemptKey Attempt) : Message;

    public sealed record AttemptRefused(AttemptKey Attempt, string Reason) : Message;

    /// <param name="Revision">Rises with every report.</param>
    public sealed record AttemptProgressed(AttemptKey Attempt, long Revision, RunStats Stats) : Message
    {
        /// <summary>Latencies of the current bucket, or of the one that has just ended.</summary>
        public LatencyBucket Bucket { get; init; } = LatencyBucket.None;

        /// <summary>The final content of the bucket before, because its last report may have been
        /// lost.</summary>
        public LatencyBucket Earlier { get; init; } = LatencyBucket.None;
    }

    /// <summary>Repeated until <see cref="AttemptResultCommitted"/> arrives.</summary>
    public sealed record AttemptFinished(AttemptKey Attempt, AttemptOutcome Outcome) : Message
    {
        /// <summary>The last latency bucket, unless it ended long ago and was reported.</summary>
        public LatencyBucket Bucket { get; init; } = LatencyBucket.None;

        /// <summary>The bucket before, as in progress reports.</summary>
        public LatencyBucket Earlier { get; init; } = LatencyBucket.None;

        /// <summary>Revision of the buckets, above those of all progress reports; 0 without
        /// buckets.</summary>
        public long Revision { get; init; }
    }

    // Between the replicas of ledger groups: gates among gates, managers within their datacenter.

    public sealed record Replication(IReadOnlyList<GroupMessage> Messages) : Message
    {
        public override string ToString() => $"Replication {string.Join("; ", Messages)}";
    }

    /// <summary>Shows that the sender is alive, for all groups that two nodes share.</summary>
    public sealed record ReplicaHeartbeat(long Sequence) : Message
    {
        /// <summary>Whether the sender's disk is full, so that it acknowledges nothing.</summary>
        public bool IsDiskFull { get; init; }

        /// <summary>Whether the sender wants to lead nothing, because it is about to stop.</summary>
        public bool IsDraining { get; init; }

        /// <summary>The sender's minor version of the protocol; 0 from 4.0, which does not tell it.</summary>
        public int Minor { get; init; }

        /// <summary>The term of the lease that the sender asks for; null for the longest.</summary>
        public Duration? Lease { get; init; }
    }

    /// <param name="Following">The groups in which the sender follows the receiver.</param>
    public sealed record ReplicaHeartbeatAnswered(long Sequence, IReadOnlyList<FollowedView> Following)
        : Message;

    // Between the managers of a datacenter.

    /// <summary>The resources that the sender knows of; sent to some managers every 2 s.</summary>
    /// <param name="Views">The newest view of each manager, by name.</param>
    public sealed record ResourcesGossiped(IReadOnlyList<ManagerLocalView> Views) : Message;

    // Among those who share ledgers, as datagrams or over the stream.

    /// <summary>A message about which members are alive.</summary>
    public sealed record Membership(SwimMessage Told) : Message;

    // Gate to gate, gate and manager, manager and worker.

    /// <summary>A message about a file of a job.</summary>
    public sealed record OfFile(FileMessage Told) : Message;
}

/// <summary>An attempt that a worker knows. Finished ones are kept until their result is committed.</summary>
public sealed record AttemptInventory(AttemptKey Attempt, bool IsFinished);

/// <summary>A gate's command to a manager about a slot.</summary>
public interface ISlotCommand
{
    SlotKey Slot { get; }

    /// <summary>The fence of the job's ledger group. A command with an older one is ignored.</summary>
    long Fence { get; }
}
