using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>What a gate has heard of a datacenter, and the health that follows from it.</summary>
/// <param name="IsFresh">Whether its leading manager was heard lately.</param>
/// <param name="IsGathering">Whether a new leader is still finding its workers.</param>
/// <param name="IsAwaited">Whether the gate has only just started, and has not heard of it yet.</param>
/// <param name="Resources">Null if nothing is known.</param>
public readonly record struct HeardDatacenter(
    int Managers, int AliveManagers, int Workers, bool IsFresh, bool IsGathering, bool IsAwaited,
    ClusterResources? Resources)
{
    /// <param name="isPressed">Whether its workers are under high pressure.</param>
    /// <param name="latencies">What <see cref="PartComparisons.HealthOf"/> says of it.</param>
    public HealthSignals Signals(
        SloConfig config, int availableCores, bool isPressed,
        (SlowRatios Blamed, SloRule Broken) latencies) => new(
        HealthWith(availableCores),
        isPressed && Resources is not null
            ? new HealthVerdict(DatacenterHealth.Busy, HealthReason.Resources)
            : default,
        latencies.Broken,
        Resources is null || Workers == 0 ? null : PredictionOf(config, Resources, latencies.Blamed));

    private static SloPrediction? PredictionOf(
        SloConfig config, ClusterResources resources, SlowRatios blamed)
    {
        var (cpu, memory, used) = (resources.CpuPressure, resources.MemoryPressure, resources.Used);
        var score = ResourceAwareSloPredictor.Predict(
            config,
            blamed,
            new ResourcePressure(cpu, Pressure.Of(used.CpuDeviation, 100.0 * resources.Cores)),
            new ResourcePressure(memory, Pressure.Of(used.MemoryDeviation, resources.MemoryTotalBytes)));
        return score is { } predicted ? new SloPrediction(predicted, cpu, memory) : null;
    }

    private HealthVerdict HealthWith(int availableCores)
    {
        if (!IsFresh)
            return AliveManagers > 0 || IsAwaited
                ? new HealthVerdict(DatacenterHealth.Degraded, HealthReason.NotHeard)
                : new HealthVerdict(DatacenterHealth.Unhealthy, HealthReason.NoAliveManager);
        if (IsGathering) return new HealthVerdict(DatacenterHealth.Degraded, HealthReason.Gathering);
        var overBudget = Math.Min(Resources?.OverBudget ?? 0, Workers);
        return DatacenterHealthClassifier.Classify(
            Managers, AliveManagers, Workers, Workers - overBudget, availableCores);
    }
}

/// <summary>When a gate has last heard of a datacenter, and whether a slot should wait for it.</summary>
/// <param name="ManagerHeardAt">Of any of its managers; null if none ever was.</param>
/// <param name="LeaderSilence">The time since the last heartbeat of its leader.</param>
/// <param name="IsFresh">Whether that heartbeat still counts.</param>
/// <param name="IsAwaited">Whether the gate has only just started, and has not heard of it yet.</param>
public readonly record struct DatacenterContact(
    Instant? ManagerHeardAt, Duration LeaderSilence, bool IsFresh, bool IsAwaited, bool HasNoWorkers,
    bool HasDiskTrouble)
{
    /// <summary>Whether it is silent, or has no workers.</summary>
    public bool IsGone => IsFresh ? HasNoWorkers : !IsAwaited;

    /// <summary>Whether it may still answer a question: a manager is heard, and it has not been without a
    /// leader for long.</summary>
    /// <remarks>Its last heartbeat may have crossed the question, so that one counts only until two more are
    /// missing.</remarks>
    /// <param name="silenceMax">The time of two heartbeats.</param>
    /// <param name="leaderlessMax">How long its managers may take to find a leader.</param>
    public bool MayAnswer(Instant askedAt, Duration silenceMax, Duration leaderlessMax, Instant now) =>
        !HasDiskTrouble && ManagerHeardAt > Instant.Later(askedAt, now - silenceMax)
        && LeaderSilence < leaderlessMax;
}
