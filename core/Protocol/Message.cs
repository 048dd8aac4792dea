using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>Everything that travels between nodes.</summary>
[Encoded(typeof(MessageKind))]
public abstract partial record Message
{
    private Message() { }

    // Client and gate, gate and gate.

    /// <summary>Asks a gate. A gate that does not lead the job's group forwards the call with one more
    /// hop.</summary>
    public sealed record ClientCall(
        [Field(1, Min = long.MinValue)] long CallId,
        [Field(2, Max = ProtocolLimits.HopsMax)] int Hops,
        [Field(3)] ClientRequest Request) : Message;

    public sealed record ClientAnswer(
        [Field(1, Min = long.MinValue)] long CallId,
        [Field(2)] ClientResponse Response) : Message;

    // Between the replicas of ledger groups: gates among gates, managers within their datacenter.

    public sealed record Replication(
        [Field(1, CountMax = GroupMessage.CountMax)] IReadOnlyList<GroupMessage> Messages) : Message
    {
        /// <summary>The sender's.</summary>
        [Field(2)]
        public ClusterHistory? History { get; init; }

        public override string ToString() => $"Replication {string.Join("; ", Messages)}";
    }

    /// <summary>Shows that the sender is alive, for all groups that two nodes share.</summary>
    public sealed record ReplicaHeartbeat([Field(1)] long Sequence) : Message
    {
        /// <summary>Whether the sender's disk is full or hangs, so that it acknowledges nothing.</summary>
        [Field(2)]
        public bool IsDiskFull { get; init; }

        /// <summary>Whether the sender wants to lead nothing, because it is about to stop.</summary>
        [Field(3)]
        public bool IsDraining { get; init; }

        /// <summary>The sender's minor version of the protocol.</summary>
        [Field(4, Max = ProtocolVersion.NumberMax)]
        public int Minor { get; init; }

        /// <summary>The term of the lease that the sender asks for.</summary>
        [Field(5, Presence.Written, Max = ProtocolLimits.NanosecondsMax)]
        public Duration Lease { get; init; }

        /// <summary>Datacenters whose leader a gate has not heard lately.</summary>
        [Field(6, CountMax = JobLimits.DatacentersMax, Max = JobLimits.NameLengthMax, IsClipped = true)]
        public IReadOnlyList<string> Misses { get; init; } = [];

        /// <inheritdoc cref="NodeReport.Crashes"/>
        [Field(7, CountMax = NodeCrash.CountMax)]
        public IReadOnlyList<NodeCrash> Crashes { get; init; } = [];

        /// <inheritdoc cref="Replication.History"/>
        [Field(8)]
        public ClusterHistory? History { get; init; }
    }

    /// <param name="Following">The groups in which the sender follows the receiver.</param>
    public sealed record ReplicaHeartbeatAnswered(
        [Field(1)] long Sequence,
        [Field(2, CountMax = ProtocolLimits.GroupsMax)] IReadOnlyList<FollowedView> Following) : Message
    {
        /// <summary>The sender's own wall clock.</summary>
        [Field(3)]
        public WallTime? Wall { get; init; }

        /// <summary>Only for a node that drains.</summary>
        [Field(4)]
        public Holdings? Holdings { get; init; }
    }

    // Between the managers of a datacenter.

    /// <summary>The resources that the sender knows of; sent to some managers every 2 s.</summary>
    /// <param name="Views">The newest view of each manager, by name.</param>
    public sealed record ResourcesGossiped(
        [Field(1, CountMax = GossipRounds.ViewsMax, IsClipped = true)]
        IReadOnlyList<ManagerLocalView> Views) : Message
    {
        // Fields 2 and 3 must not be used again.
        internal void AfterRead(ref FieldReader reader)
        {
            for (var i = 1; i < Views.Count; i++)
                if (Views[i - 1].Manager >= Views[i].Manager) reader.Fail($"views[{i}] is out of order");
        }
    }

    // Among those who share ledgers, as datagrams or over the stream.

    /// <summary>A message about which members are alive.</summary>
    public sealed record Membership([Field(1, Codec = typeof(SwimFields))] SwimMessage Told) : Message;

    // Gate to gate, gate and manager, manager and worker.

    /// <summary>A message about a file of a job.</summary>
    public sealed record OfFile([Field(1)] FileMessage Told) : Message;
}

/// <summary>An attempt that a worker knows. Finished ones are kept until their result is committed.</summary>
[Encoded]
public sealed partial record AttemptInventory([Field(1)] AttemptKey Attempt, [Field(2)] bool IsFinished)
{
    /// <summary>How long ago its workload started. Only told if it has values that must never
    /// repeat.</summary>
    [Field(3, Max = ProtocolLimits.NanosecondsMax, IsClipped = true)]
    public Duration? Age { get; init; }
}

/// <summary>A gate's command to a manager about a slot.</summary>
public interface ISlotCommand
{
    SlotKey Slot { get; }

    /// <summary>The fence of the job's ledger group. A command with an older one is ignored.</summary>
    long Fence { get; }
}
