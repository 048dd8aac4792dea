using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;

namespace Hyperscale.Det.Nodes;

/// <summary>Whether an effect must wait until all earlier records of the node are on disk.</summary>
public enum Barrier : byte
{
    /// <summary>Promises nothing, so it may leave at once.</summary>
    None,

    /// <summary>Waits until every record appended before it is durable.</summary>
    Durable,
}

/// <summary>What a node asks its host to do.</summary>
public abstract record NodeEffect
{
    private NodeEffect() { }

    /// <summary>Sends over the peer's stream: in order, at most once, lost when the connection is.</summary>
    public sealed record Send(NodeId To, Message Message, Barrier Barrier) : NodeEffect;

    /// <summary>Sends one datagram: unordered, may be lost; the encoded message fits
    /// <see cref="Frame.DatagramBytesMax"/>.</summary>
    public sealed record SendDatagram(NodeId To, Message Message) : NodeEffect;

    /// <summary>Appends a record to the log. Its LSN is one more than the last one's.</summary>
    public sealed record Append(WalRecord Record) : NodeEffect;

    /// <summary>Stores the state that covers all records up to <paramref name="Lsn"/>.</summary>
    public sealed record Snapshot(long Lsn, ReadOnlyMemory<byte> State) : NodeEffect;

    public sealed record Reply(long RequestId, ClientResponse Response, Barrier Barrier) : NodeEffect;

    /// <summary>Has the disk write, read or delete a file of a job: <see cref="FileEffect.WritePiece"/>,
    /// <see cref="FileEffect.ReadPiece"/>, <see cref="FileEffect.Check"/> or <see cref="FileEffect.Delete"/>.
    /// </summary>
    public sealed record UseFile(FileEffect Order) : NodeEffect;

    /// <param name="MemoryLimit">Memory limit for the process tree, enforced by the kernel if possible; null
    /// for no limit.</param>
    public sealed record StartWorkload(
        AttemptKey Attempt, WorkflowSpec Workflow, long? MemoryLimit = null) : NodeEffect;

    /// <summary>Lets all workloads run until then. They end by themselves without a renewal, even if this
    /// process hangs.</summary>
    public sealed record RenewLease(Instant Until) : NodeEffect;

    /// <summary>Stops a workload's whole process tree; <see cref="NodeInput.WorkloadExited"/>
    /// follows.</summary>
    public sealed record StopWorkload(AttemptKey Attempt, WorkloadSignal Signal) : NodeEffect;

    /// <summary>Throttles a workload's whole process tree. Replaces the last order; null removes the
    /// throttle.</summary>
    public sealed record ThrottleWorkload(AttemptKey Attempt, ThrottleOrder? Order) : NodeEffect;

    /// <summary>Stops a load generator from starting more virtual users, or lets it continue.</summary>
    public sealed record HoldRamp(AttemptKey Attempt, bool IsHeld) : NodeEffect;

    /// <summary>The process that was asked to stop may do so.</summary>
    public sealed record AllowStop : NodeEffect;

    public sealed record Emit(TelemetryEvent Event) : NodeEffect;
}

public enum WorkloadSignal : byte { Terminate, Kill }
