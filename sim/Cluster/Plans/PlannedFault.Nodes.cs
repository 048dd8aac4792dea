using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Faults of a node's timers, files, reports and identity.</summary>
public abstract partial record PlannedFault
{
    /// <summary>A fault that the node's host carries out.</summary>
    public abstract record OfNode(Duration At, string Node) : PlannedFault(At);

    /// <summary>A fault that lasts for a while, also through restarts.</summary>
    public abstract record Lasting(Duration At, Duration Until, string Node) : OfNode(At, Node);

    /// <summary>The node stays out of order after the other faults, until every job has ended without
    /// it.</summary>
    public sealed record StaysDown(Duration At, string Node)
        : OfNode(At, Node)
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public Outage How { get; init; }

        /// <summary>How long each process of <see cref="Outage.Restarting"/> runs.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public Duration UpFor { get; init; }

        protected override FaultFamily OwnFamily => FaultFamily.StaysDown;
    }

    /// <summary>The node runs and answers, but its machine has a defect. It lasts as <see cref="StaysDown"/>
    /// does.</summary>
    public sealed record HalfBroken(Duration At, string Node, Defect Defect) : OfNode(At, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.HalfBroken;
    }

    /// <summary>Gates that start in this time do not have the node's datacenter in their files.</summary>
    public sealed record Retired(Duration At, Duration Until, string Node) : Lasting(At, Until, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.Retirement;
    }

    /// <summary>The next write to the log stores half of its bytes and fails, which ends the node.</summary>
    public sealed record WriteError(Duration At, string Node, Duration Restart)
        : OfNode(At, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.WriteError;
    }

    /// <summary>The monotonic clock jumps forward. The wall clock does not.</summary>
    public sealed record ClockStep(Duration At, string Node, Duration By)
        : OfNode(At, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.ClockStep;
    }

    /// <summary>The process ends. The next one has another id and must refuse the directory. Then the
    /// node starts under its own id.</summary>
    public sealed record WrongIdentity(Duration At, string Node, string As)
        : OfNode(At, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.WrongIdentity;
    }

    /// <summary>A second process with the id of this gate or manager starts.</summary>
    public sealed record Cloned(Duration At, string Node) : OfNode(At, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.WrongIdentity;
    }

    /// <summary>An operator restores all managers of a datacenter from a backup of this one.</summary>
    public sealed record Restored(Duration At, string Node) : OfNode(At, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.DiskLoss;
    }

    /// <summary>An operator runs <c>stop-load</c> on the node's host, and restarts a worker at the end.
    /// </summary>
    public sealed record StopLoad(Duration At, Duration Until, string Node)
        : Lasting(At, Until, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.StopLoad;
    }

    /// <summary>A bug that never heals: every node throws when it does one thing for one job.</summary>
    /// <param name="Job">The job's name.</param>
    /// <param name="Deed">The kind of a message, an answer or an effect.</param>
    /// <param name="Restart">How long a node stays down each time.</param>
    public sealed record PlantedError(Duration At, string Job, string Deed, Duration Restart)
        : PlannedFault(At)
    {
        /// <summary>Whether the node also has the report of an earlier error, outside any job.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool FollowsAnother { get; init; }

        protected override FaultFamily OwnFamily => FaultFamily.Crash;
    }

    /// <summary>Reading a file of a job fails.</summary>
    public sealed record ReadError(Duration At, Duration Until, string Node)
        : Lasting(At, Until, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.ReadError;
    }

    /// <summary>The node also gets a tick this long before each deadline, and for cancelled
    /// timers.</summary>
    public sealed record EarlyTimers(Duration At, Duration Until, string Node, Duration By)
        : Lasting(At, Until, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.Timers;
    }

    /// <summary>Timers fire this much later.</summary>
    public sealed record LateTimers(Duration At, Duration Until, string Node, Duration By)
        : Lasting(At, Until, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.Timers;
    }

    /// <summary>Workloads that start on the worker take this many times as long.</summary>
    public sealed record Straggler(Duration At, Duration Until, string Node, int Times)
        : Lasting(At, Until, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.Straggler;
    }

    /// <summary>The heartbeats of a manager carry wrong numbers.</summary>
    public sealed record FalseCapacity(Duration At, Duration Until, string Node, CapacityLie Lie)
        : Lasting(At, Until, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.FalseCapacity;
    }

    /// <summary>The worker's workloads measure this latency for every success.</summary>
    public sealed record PoisonedDigest(Duration At, Duration Until, string Node, Duration Latency)
        : Lasting(At, Until, Node)
    {
        protected override FaultFamily OwnFamily => FaultFamily.PoisonedDigest;
    }
}

/// <summary>What a manager's heartbeats claim.</summary>
public enum CapacityLie : byte
{
    /// <summary>The numbers of the first heartbeat during the fault.</summary>
    Stale,

    /// <summary>All cores are free.</summary>
    Idle,

    /// <summary>No core is free, and much work waits.</summary>
    Full,
}

/// <summary>How a node stays out of order.</summary>
public enum Outage : byte
{
    /// <summary>Its machine crashes.</summary>
    Dead,

    /// <summary>Its process stands still.</summary>
    Frozen,

    /// <summary>It is asked to stop, and nobody starts it again.</summary>
    Stopped,

    /// <summary>An operator drains the worker.</summary>
    Drained,

    /// <summary>Its process crashes again and again.</summary>
    Restarting,
}

/// <summary>What is wrong with a half-broken machine.</summary>
public enum Defect : byte
{
    /// <summary>No sync of its log returns.</summary>
    HungDisk,

    /// <summary>The worker lacks the program of commands.</summary>
    NoProgram,

    /// <summary>The worker has no room for the files of jobs.</summary>
    NoRoom,

    /// <summary>No request of the worker gets an answer.</summary>
    NoRoute,

    /// <summary>The use of its CPU and memory cannot be read.</summary>
    Unreadable,
}
