using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes;

/// <summary>What a host tells a node: facts, in the past tense.</summary>
public abstract record NodeInput
{
    private NodeInput() { }

    /// <summary>The first input of every process.</summary>
    public sealed record Started(RecoveredLog Recovered, ulong Seed, BootId Boot, WallTime Wall) : NodeInput
    {
        /// <summary>The files of jobs on the node's disk.</summary>
        public IReadOnlyList<FileId> Files { get; init; } = [];
    }

    public sealed record Received(NodeId From, Message Message) : NodeInput;

    /// <summary>Time passed; sent when <c>NextDeadline</c> is due. <paramref name="Wall"/> is the host's wall
    /// clock, which may jump.</summary>
    public sealed record Tick(WallTime Wall) : NodeInput;

    /// <summary>Every record up to and including <paramref name="Lsn"/> is on disk.</summary>
    public sealed record Durable(long Lsn) : NodeInput;

    /// <summary>The snapshot that covers all records up to <paramref name="Lsn"/> is on disk.</summary>
    public sealed record SnapshotDurable(long Lsn) : NodeInput;

    /// <summary>The node's disk became full, or has room again.</summary>
    public sealed record DiskSpaceChanged(bool IsFull) : NodeInput;

    /// <summary>A running workload's cumulative numbers.</summary>
    public sealed record WorkloadReported(AttemptKey Attempt, AttemptStats Stats) : NodeInput
    {
        /// <summary>Latencies since the last report.</summary>
        public LatencyDigest Recent { get; init; } = LatencyDigest.Empty;
    }

    /// <summary>A workload's whole process tree has ended. <paramref name="Fault"/> says why it could not
    /// start or report its numbers; null if it could.</summary>
    public sealed record WorkloadExited(
        AttemptKey Attempt, int? ExitCode, AttemptStats Stats, ReadOnlyMemory<byte> Output, string? Fault)
        : NodeInput
    {
        /// <summary>Latencies since the last report.</summary>
        public LatencyDigest Recent { get; init; } = LatencyDigest.Empty;

        /// <summary>Whether the workload ended by itself because its lease expired.</summary>
        public bool IsOutOfLease { get; init; }

        /// <summary>What the host knows about the end of the process tree; null if nothing.</summary>
        public TreeEnd? End { get; init; }
    }

    /// <summary>The host measured the workloads and its machine.</summary>
    /// <param name="Workloads">One reading for each attempt that could be read.</param>
    /// <param name="Node">Null where the machine could not be read.</param>
    public sealed record ResourcesSampled(IReadOnlyList<WorkloadReading> Workloads, NodeReading? Node)
        : NodeInput
    {
        /// <summary>How the host measures and throttles workloads; empty if it runs none.</summary>
        public string Enforcer { get; init; } = "";

        /// <summary>Null without TLS.</summary>
        public CertificateReport? Certificate { get; init; }
    }

    /// <summary>The disk answers a <see cref="NodeEffect.UseFile"/> with <see cref="FileInput.Stored"/>,
    /// <see cref="FileInput.Lost"/> or <see cref="FileInput.PieceRead"/>.</summary>
    public sealed record FileUsed(FileInput Told) : NodeInput;

    /// <summary>A client of this process asked; exactly one <see cref="NodeEffect.Reply"/> answers.</summary>
    public sealed record ClientRequested(long RequestId, ClientRequest Request) : NodeInput;

    /// <summary>Messages to this peer since its last answer may be lost. Resend what matters.</summary>
    public sealed record PeerLost(NodeId Peer) : NodeInput;

    /// <summary>This message certainly never left the host. If that is uncertain for a
    /// <see cref="Message.ClientCall"/>, the host sends <see cref="PeerLost"/> instead.</summary>
    /// <remarks>It names the message, because the next message to the same peer may already use a new
    /// connection.</remarks>
    public sealed record SendFailed(NodeId Peer, Message Message) : NodeInput;

    /// <summary>The process was asked to stop. The node drains, and answers with
    /// <see cref="NodeEffect.AllowStop"/> after <paramref name="Within"/> at the latest.</summary>
    public sealed record StopAsked(Duration Within) : NodeInput;

    /// <summary>The process is about to end.</summary>
    public sealed record Shutdown : NodeInput;
}

/// <summary>One measurement of a running attempt's process tree.</summary>
public sealed record WorkloadReading(AttemptKey Attempt, TreeReading Reading);
