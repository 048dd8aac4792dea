using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>How a node is, for operators. Only its crashes and its boot decide anything.</summary>
[Encoded]
public sealed partial record NodeReport(
    [Field(1)] NodeId Node, [Field(2)] NodeRole Role, [Field(3)] NodeState State)
{
    public const string WrongClock = "wrongClock";

    /// <summary>A manager hears fewer workers than another one, or a gate misses a datacenter that
    /// another one hears.</summary>
    public const string CutOff = "cutOff";

    /// <summary>Its disk has stopped confirming what the log writes.</summary>
    public const string DiskHangs = "diskHangs";

    /// <summary>Work fails on a worker, and succeeds on others.</summary>
    public const string Failing = "failing";

    /// <summary>A gate or manager lacks data that it should have.</summary>
    public const string CatchingUp = "catchingUp";

    /// <summary>Only an operator can go on: the node meets another history, or its ledger has lost most
    /// copies. Its note names the command.</summary>
    public const string NeedsRepair = "needsRepair";

    public const int ReleaseLengthMax = 64;

    public const int NoteLengthMax = 256;

    /// <summary>How many nodes one answer lists.</summary>
    public const int CountMax = 20_000;

    /// <summary>Null for gates, and in the heartbeats of managers.</summary>
    [Field(4, Max = JobLimits.NameLengthMax)]
    public string? Datacenter { get; init; }

    /// <summary>Version and commit of its program.</summary>
    [Field(5, Max = ReleaseLengthMax, IsClipped = true)]
    public string? Release { get; init; }

    /// <summary>Whether it is the manager that leads its datacenter.</summary>
    [Field(6)]
    public bool Leads { get; init; }

    /// <summary>The cores that a worker offers.</summary>
    [Field(7, Max = JobLimits.CoresMax, IsClipped = true)]
    public int? Cores { get; init; }

    /// <summary>The cores that attempts have on a worker.</summary>
    [Field(8, Max = JobLimits.CoresMax, IsClipped = true)]
    public int? CoresUsed { get; init; }

    [Field(9, Max = 1000)]
    public int? CpuPermille { get; init; }

    [Field(10, Max = 1000)]
    public int? MemoryPermille { get; init; }

    /// <summary>More about its state.</summary>
    [Field(11, Max = NoteLengthMax, IsClipped = true)]
    public string? Note { get; init; }

    /// <summary>Time since it was last heard; null if it never was.</summary>
    [Field(12, Max = ProtocolLimits.NanosecondsMax, IsClipped = true)]
    public Duration? Age { get; init; }

    /// <summary>A state that replaces <see cref="State"/>, such as <see cref="WrongClock"/>. It is a text,
    /// so a new one needs no new version of the protocol.</summary>
    [Field(13, Max = ReleaseLengthMax)]
    public string? Trouble { get; init; }

    /// <summary>Null without TLS.</summary>
    [Field(14)]
    public CertificateReport? Certificate { get; init; }

    /// <summary>The internal errors that have stopped it lately, oldest first.</summary>
    [Field(15, CountMax = NodeCrash.CountMax)]
    public IReadOnlyList<NodeCrash> Crashes { get; init; } = [];

    /// <summary>The process of a worker; null for other nodes.</summary>
    [Field(16)]
    public BootId? Boot { get; init; }

    /// <summary>Whether a worker still follows the managers that its datacenter had before.</summary>
    [Field(17)]
    public bool ObeysOthers { get; init; }

    /// <summary>What is left of the report when it is too old to believe.</summary>
    public NodeReport Outdated(NodeState state) => new(Node, Role, state)
    {
        Datacenter = Datacenter,
        Release = Release,
        Cores = Cores,
        Crashes = state == NodeState.Silent ? Crashes : [],
        Age = Age,
        // Its end may be why the node is silent.
        Certificate = state == NodeState.Silent ? Certificate : null,
    };
}

/// <summary>The state of a node. If several apply, the later one counts.</summary>
public enum NodeState : byte
{
    Up,

    /// <summary>Short of CPU or memory.</summary>
    Pressed,

    /// <summary>A worker that takes no work because it is overloaded.</summary>
    OverBudget,
    Draining,
    DiskFull,
    NoQuorum,

    /// <summary>A worker that drained and then left.</summary>
    Stopped,
    Silent,

    /// <summary>A worker whose managers tell nothing new about it, or a manager that a gate has not heard
    /// since its own start or since their connection broke.</summary>
    Unknown,
}

/// <summary>What a manager tells the gates about itself and its workers.</summary>
[Encoded]
public sealed partial record ManagerReport([Field(1)] NodeReport Self)
{
    public const int WorkersMax = 2000;

    /// <summary>Whether <see cref="Workers"/> is filled in. Only the leader lists workers, and not in every
    /// heartbeat.</summary>
    [Field(2)]
    public bool ListsWorkers { get; init; }

    /// <summary>Those with problems come first.</summary>
    [Field(3, CountMax = WorkersMax, IsClipped = true)]
    public IReadOnlyList<NodeReport> Workers { get; init; } = [];
}
