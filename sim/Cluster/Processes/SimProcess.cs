using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Sim.Cluster.Targets;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>A workload, from its start to the end of its whole process tree.</summary>
/// <param name="life">Number of the worker process that started it.</param>
public sealed class SimProcess(
    SimHost host,
    int life,
    AttemptKey attempt,
    WorkflowSpec workflow,
    WorkloadBehaviour behaviour,
    ResourceShape shape,
    SimHeldTree tree,
    SystemUnderTest? target,
    Instant startedAt)
{
    /// <summary>The exit code of a workload that fails by itself.</summary>
    public const int Failed = 3;

    /// <summary>What a workload prints when it crashes.</summary>
    public const string LastWords = "assertion failed for the key of its owner";

    public SimHost Host { get; } = host;

    public int Life { get; } = life;

    public AttemptKey Attempt { get; } = attempt;

    public WorkflowSpec Workflow { get; } = workflow;

    public WorkloadBehaviour Behaviour { get; } = behaviour;

    public ResourceShape Shape { get; } = shape;

    public ResourceLimits Limits { get; init; } = WorkflowLimits.Of(workflow);

    /// <summary>The latencies of its successes, when it last measured them.</summary>
    public LatencyHistogram Measured { get; internal set; } = LatencyHistogram.Empty;

    public SimHeldTree Tree { get; } = tree;

    public Instant StartedAt { get; } = startedAt;

    public Instant EndedAt { get; private set; } = Instant.Never;

    public int? ExitCode { get; private set; }

    public string? Fault { get; private set; }

    /// <summary>The last numbers that it reported; null if the worker died first.</summary>
    public AttemptStats? Told { get; private set; }

    /// <summary>Whether it was told to end.</summary>
    public bool IsStopped { get; set; }

    /// <summary>Whether it has ended by itself and only leftover processes must be ended.</summary>
    public bool IsDone { get; set; }

    /// <summary>Since when the current throttle applies; never if there is none.</summary>
    public Instant HeldSince { get; set; } = Instant.Never;

    /// <summary>Whether it was ever throttled, or its ramp was held.</summary>
    public bool WasHeld { get; set; }

    /// <summary>Whether it may start no more users.</summary>
    public bool IsRampHeld { get; set; }

    /// <summary>Its target; null if it sends no requests.</summary>
    public SystemUnderTest? Target { get; } = target;

    /// <summary>Everything that it has measured, reported or not.</summary>
    public LoadMeter Load { get; } = new();

    /// <summary>How many requests its last report included.</summary>
    public long RequestsTold { get; internal set; }

    /// <summary>All numbers that it has reported, oldest first.</summary>
    internal List<AttemptStats> Reports { get; } = [];

    /// <summary>What it extracts if it succeeds: another value in each attempt of <c>before</c>.</summary>
    public IReadOnlyList<GivenValue> Extracted => Workflow is { IsOnce: true, Scenario: { } steps }
        ? [.. GivenValue.NamesIn(steps).DefaultIfEmpty("token").Select(name => new GivenValue(name, Token))]
        : [];

    /// <summary>The value that it extracts.</summary>
    public string Token => $"token of {Attempt};";

    /// <summary>Whether it ended without a last report: it crashed, or SIGKILL came.</summary>
    public bool IsCutShort { get; internal set; }

    /// <summary>How many of its processes the kernel killed at the memory limit.</summary>
    public int KilledAtLimit { get; internal set; }

    /// <summary>Its size when its host evicted it; else null.</summary>
    public TreeSize? Eviction { get; internal set; }

    /// <summary>Null if the kernel enforces none.</summary>
    internal long? MemoryLimit { get; init; }

    /// <summary>Null if it has a constant rate, or sends no requests.</summary>
    internal MachineLoad? Machine { get; set; }

    internal bool IsOutOfLease { get; set; }

    public bool IsRunning => EndedAt == Instant.Never;

    public void End(Instant at, int? exitCode, string? fault, AttemptStats? told = null) =>
        (EndedAt, ExitCode, Fault, Told) = (at, exitCode, fault, told);
}

internal sealed class ReportDue(ProcessTable table, SimProcess process) : SimEvent(process.Host.Place.Index)
{
    public override ulong Identity => (14UL << 60) | ((ulong)Lane << 32) | (uint)process.Attempt.Attempt;

    public override void Fire() => table.OnReportDue(process);

    public override string ToString() => $"workload {process.Attempt} reports";
}

/// <summary>A load machine has something to send or to read.</summary>
internal sealed class TurnDue(ProcessTable table, SimProcess process) : SimEvent(process.Host.Place.Index)
{
    public override ulong Identity =>
        (14UL << 60) | (1UL << 56) | ((ulong)Lane << 32) | (uint)process.Attempt.Attempt;

    public override void Fire() => table.OnTurnDue(process);

    public override string ToString() => $"workload {process.Attempt} makes load";
}

/// <summary>The workload finishes its work or fails.</summary>
internal sealed class ProcessDoneDue(ProcessTable table, SimProcess process)
    : SimEvent(process.Host.Place.Index)
{
    public override ulong Identity => (15UL << 60) | ((ulong)Lane << 32) | (uint)process.Attempt.Attempt;

    public override void Fire() => table.OnDoneDue(process);

    public override string ToString() => $"workload {process.Attempt} ends";
}

/// <summary>A signal reaches its tree.</summary>
internal sealed class SignalDue(ProcessTable table, SimProcess process, WorkloadSignal signal)
    : SimEvent(process.Host.Place.Index)
{
    public override ulong Identity =>
        (15UL << 60) | (1UL + (ulong)signal) << 56 | ((ulong)Lane << 32) | (uint)process.Attempt.Attempt;

    public override void Fire() => table.OnSignalDue(process, signal);

    public override string ToString() => $"{signal} comes to workload {process.Attempt}";
}
