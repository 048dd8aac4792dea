using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes;

/// <summary>What a host tells a node: facts, in the past tense.</summary>
[Encoded(typeof(InputKind), IsUnbounded = true)]
public abstract partial record NodeInput
{
    private NodeInput() { }

    /// <summary>The first input of every process.</summary>
    public sealed record Started(
        [Field(1, IsFlat = true)] RecoveredLog Recovered,
        [Field(5)] ulong Seed,
        [Field(6)] BootId Boot,
        [Field(7)] WallTime Wall) : NodeInput
    {
        /// <summary>The files of jobs on the node's disk.</summary>
        [Field(8)]
        public IReadOnlyList<FileId> Files { get; init; } = [];

        /// <inheritdoc cref="NodeReport.Crashes"/>
        [Field(9)]
        public IReadOnlyList<NodeCrash> Crashes { get; init; } = [];

        /// <summary>Secret random bytes for the keys of jobs. No journal records them. A simulation leaves
        /// them out, so that its keys follow from its seed.</summary>
        public ReadOnlyMemory<byte> Entropy { get; init; }
    }

    public sealed record Received(
        [Field(1)] NodeId From, [Field(2, Codec = typeof(MessageCodec))] Message Message) : NodeInput;

    /// <summary>Time passed; sent when <c>NextDeadline</c> is due. <paramref name="Wall"/> is the host's wall
    /// clock, which may jump.</summary>
    public sealed record Tick([Field(1)] WallTime Wall) : NodeInput;

    /// <summary>Every record up to and including <paramref name="Lsn"/> is on disk.</summary>
    public sealed record Durable([Field(1)] long Lsn) : NodeInput;

    /// <summary>The snapshot that covers all records up to <paramref name="Lsn"/> is on disk.</summary>
    public sealed record SnapshotDurable([Field(1)] long Lsn) : NodeInput;

    /// <summary>The node's disk became full, or has room again.</summary>
    public sealed record DiskSpaceChanged([Field(1)] bool IsFull) : NodeInput;

    /// <summary>A running workload's cumulative numbers.</summary>
    public sealed record WorkloadReported(
        [Field(1)] AttemptKey Attempt, [Field(2)] AttemptStats Stats) : NodeInput
    {
        // Field 3 must not be used again.
        [Field(4)]
        public IReadOnlyList<StepOrigin> Origins { get; init; } = [];
    }

    /// <summary>A workload's whole process tree has ended. <paramref name="Fault"/> says why it could not
    /// start or report its numbers; null if it could.</summary>
    public sealed record WorkloadExited(
        [Field(1)] AttemptKey Attempt,
        [Field(2)] int? ExitCode,
        [Field(3)] AttemptStats Stats,
        [Field(4)] ReadOnlyMemory<byte> Output,
        [Field(5)] string? Fault)
        : NodeInput
    {
        // Field 6 must not be used again.
        [Field(20)]
        public IReadOnlyList<StepOrigin> Origins { get; init; } = [];

        /// <summary>How long the host has needed until the workload's process ran.</summary>
        [Field(21, Presence.Optional, Max = Duration.MillisecondsMax, InMilliseconds = true)]
        public Duration StartedAfter { get; init; }

        /// <summary>Whether the workload ended by itself because its lease expired.</summary>
        [Field(7, Presence.Required)]
        public bool IsOutOfLease { get; init; }

        /// <summary>What the host knows about the end of the process tree; null if nothing.</summary>
        [Field(8, IsFlat = true)]
        public TreeEnd? End { get; init; }
    }

    /// <summary>The host measured the workloads and its machine.</summary>
    /// <param name="Workloads">One reading for each attempt that could be read.</param>
    /// <param name="Node">Null where the machine could not be read.</param>
    public sealed record ResourcesSampled(
        [Field(1)] IReadOnlyList<WorkloadReading> Workloads, [Field(2)] NodeReading? Node)
        : NodeInput
    {
        /// <summary>How the host measures and throttles workloads; empty if it runs none.</summary>
        [Field(3, Presence.Required)]
        public string Enforcer { get; init; } = "";

        /// <summary>Null without TLS.</summary>
        [Field(4)]
        public CertificateReport? Certificate { get; init; }

        /// <inheritdoc cref="Message.WorkerHeartbeat.MissingTools"/>
        [Field(5)]
        public IReadOnlyList<string> MissingTools { get; init; } = [];
    }

    /// <summary>The disk answers a <see cref="NodeEffect.UseFile"/> with <see cref="FileInput.Stored"/>,
    /// <see cref="FileInput.Lost"/> or <see cref="FileInput.PieceRead"/>.</summary>
    [NotEncoded]
    public sealed record FileUsed(FileInput Told) : NodeInput;

    /// <summary>A client of this process asked; exactly one <see cref="NodeEffect.Reply"/> answers.</summary>
    [NotEncoded]
    public sealed record ClientRequested(long RequestId, ClientRequest Request) : NodeInput;

    /// <summary>Messages to this peer since its last answer may be lost. Resend what matters.</summary>
    public sealed record PeerLost([Field(1)] NodeId Peer) : NodeInput;

    /// <summary>This message certainly never left the host. If that is uncertain for a
    /// <see cref="Message.ClientCall"/>, the host sends <see cref="PeerLost"/> instead.</summary>
    /// <remarks>It names the message, because the next message to the same peer may already use a new
    /// connection.</remarks>
    public sealed record SendFailed(
        [Field(1)] NodeId Peer, [Field(2, Codec = typeof(MessageCodec))] Message Message) : NodeInput;

    /// <summary>The process was asked to stop. The node drains, and answers with
    /// <see cref="NodeEffect.AllowStop"/> after <paramref name="Within"/> at the latest.</summary>
    public sealed record StopAsked([Field(1)] Duration Within) : NodeInput;

    /// <summary>The process is about to end.</summary>
    public sealed record Shutdown : NodeInput;
}

/// <summary>One measurement of a running attempt's process tree.</summary>
[Encoded(IsUnbounded = true)]
public sealed partial record WorkloadReading(
    [Field(1)] AttemptKey Attempt, [Field(2, IsFlat = true)] TreeReading Reading);

/// <summary>The numbers of <see cref="NodeInput"/> in journals. Add new ones at the end.</summary>
internal enum InputKind
{
    Started = 1, Received, Tick, Durable, SnapshotDurable, DiskSpaceChanged, WorkloadReported,
    WorkloadExited, ResourcesSampled, FileStored, FileLost, PieceRead, ClientRequested, PeerLost,
    SendFailed, StopAsked, Shutdown,
}
