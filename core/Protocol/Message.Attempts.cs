using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Seals;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Protocol;

// The messages between a manager and its workers.
public abstract partial record Message
{
    // Manager to worker. Every command carries the fence of the datacenter's ledger.

    /// <param name="Boot">The worker's boot. A later boot must not run the attempt.</param>
    public sealed record StartAttempt(
        [Field(1)] AttemptKey Attempt,
        [Field(2)] long Fence,
        [Field(3)] BootId Boot,
        [Field(4)] WorkflowSpec Workflow) : Message
    {
        /// <summary>Seals what <c>before</c> or <c>after</c> steps extract; null for other workflows.
        /// </summary>
        [Field(5)]
        public SealKey? Key { get; init; }
    }

    public sealed record StopAttempt(
        [Field(1)] AttemptKey Attempt,
        [Field(2)] long Fence,
        [Field(3, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason) : Message;

    /// <summary>The datacenter's ledger has committed the outcome. The worker may forget it.</summary>
    public sealed record AttemptResultCommitted([Field(1)] AttemptKey Attempt) : Message;

    /// <summary>Renews the worker's lease, counted from when it sent the heartbeat. From now on, the worker
    /// ignores lower fences.</summary>
    public sealed partial record HeartbeatAnswered(
        [Field(1)] long Sequence,
        [Field(2, Max = ProtocolLimits.NanosecondsMax, IsClipped = true)] Duration LeaseTerm,
        [Field(3)] long Fence) : Message
    {
        /// <summary>How long the worker's slots may still run without a gate, if jobs limit that.</summary>
        [Field(4, CountMax = ProtocolLimits.InventoryMax, IsClipped = true)]
        public IReadOnlyList<SlotTerm> Terms { get; init; } = [];

        /// <summary>Fences count only within it.</summary>
        [Field(6)]
        public ClusterHistory? History { get; init; }
    }

    // Worker to manager.

    public sealed partial record WorkerHeartbeat(
        [Field(1)] BootId Boot,
        [Field(2)] long Sequence,
        [Field(3, Min = 1, Max = JobLimits.CoresMax)] int Cores,
        [Field(4, CountMax = ProtocolLimits.InventoryMax)] IReadOnlyList<AttemptInventory> Attempts) : Message
    {
        /// <summary>The worker's resource use; null before the first measurement.</summary>
        [Field(5)]
        public WorkerResourceReport? Resources { get; init; }

        /// <summary>The rest of its drain; empty if it may stop, null if it does not drain.</summary>
        [Field(6, Max = DrainingNode.RestLengthMax, IsClipped = true)]
        public string? Draining { get; init; }

        /// <inheritdoc cref="NodeReport.Release"/>
        [Field(7, Max = NodeReport.ReleaseLengthMax, IsClipped = true)]
        public string? Release { get; init; }

        /// <summary>The highest fence that the worker has seen, so no earlier primary renews its lease.
        /// </summary>
        [Field(8, Presence.Written)]
        public long Fence { get; init; }

        [Field(10)]
        public CertificateReport? Certificate { get; init; }

        /// <summary>Whether it has no lease, although it has asked several times.</summary>
        [Field(11)]
        public bool MissesAnswers { get; init; }

        /// <inheritdoc cref="NodeReport.Crashes"/>
        [Field(12, CountMax = NodeCrash.CountMax)]
        public IReadOnlyList<NodeCrash> Crashes { get; init; } = [];

        /// <summary>Of the managers that it obeys; null if they have told none.</summary>
        [Field(13)]
        public ClusterHistory? History { get; init; }

        /// <summary>The load tools that are not installed.</summary>
        [Field(14, CountMax = ProtocolLimits.ToolsMax, Max = JobLimits.NameLengthMax)]
        public IReadOnlyList<string> MissingTools { get; init; } = [];
    }

    public sealed record AttemptAccepted([Field(1)] AttemptKey Attempt) : Message;

    public sealed record AttemptRefused(
        [Field(1)] AttemptKey Attempt,
        [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason) : Message;

    /// <param name="Revision">Rises with every report.</param>
    public sealed record AttemptProgressed(
        [Field(1)] AttemptKey Attempt,
        [Field(2)] long Revision,
        [Field(3)] AttemptStats Stats) : Message
    {
        // Fields 4 and 5 must not be used again.
        [Field(6, CountMax = JobLimits.ScriptStepsMax)]
        public IReadOnlyList<StepOrigin> Origins { get; init; } = [];
    }

    /// <summary>Repeated until <see cref="AttemptResultCommitted"/> arrives.</summary>
    public sealed record AttemptFinished(
        [Field(1)] AttemptKey Attempt,
        [Field(2, Codec = typeof(JobFields))] AttemptOutcome Outcome) : Message
    {
        // Fields 3 to 5 must not be used again.
        [Field(6, CountMax = JobLimits.ScriptStepsMax)]
        public IReadOnlyList<StepOrigin> Origins { get; init; } = [];

        /// <summary>How long the worker has needed to start the workload.</summary>
        [Field(7, Presence.Optional, Max = Duration.MillisecondsMax, InMilliseconds = true)]
        public Duration StartedAfter { get; init; }
    }
}
