using System.Diagnostics;
using Hyperscale.Det.Decisions.CapacitySpillover;

namespace Hyperscale.Det.Decisions.RouteLearning;

public enum HealthReason : byte
{
    None,
    NoAliveManager,

    /// <summary>Its primary does not answer.</summary>
    NotHeard,

    /// <summary>Its new primary is still finding its workers.</summary>
    Gathering,
    NoWorker,
    FewManagers,
    FewWorkers,
    NoFreeCore,
    Resources,
}

/// <summary>A datacenter's health, and why it is not better.</summary>
public readonly record struct HealthVerdict(DatacenterHealth Health, HealthReason Reason)
{
    /// <summary>The worse of two; the first if they are equal. Any other reason wins over a lack of free
    /// cores.</summary>
    public static HealthVerdict Worse(HealthVerdict a, HealthVerdict b) =>
        b.Health > a.Health || (b.Health == a.Health && a.Reason == HealthReason.NoFreeCore) ? b : a;

    /// <summary>The reason's name in JSON and metrics.</summary>
    public static string NameOf(HealthReason reason) => reason switch
    {
        HealthReason.None => "none",
        HealthReason.NoAliveManager => "no_alive_manager",
        HealthReason.NotHeard => "not_heard",
        HealthReason.Gathering => "gathering_workers",
        HealthReason.NoWorker => "no_worker",
        HealthReason.FewManagers => "few_managers",
        HealthReason.FewWorkers => "few_workers",
        HealthReason.NoFreeCore => "no_free_core",
        HealthReason.Resources => "resources",
        _ => throw new UnreachableException($"unhandled {reason}"),
    };
}

/// <summary>Decides how healthy a datacenter is. A full one is busy, not unhealthy.</summary>
public static class DatacenterHealthClassifier
{
    /// <param name="managers">Configured managers.</param>
    /// <param name="workers">Registered workers.</param>
    /// <param name="healthyWorkers">Workers that take work.</param>
    public static HealthVerdict Classify(
        int managers, int aliveManagers, int workers, int healthyWorkers, int availableCores)
    {
        if (aliveManagers == 0) return new(DatacenterHealth.Unhealthy, HealthReason.NoAliveManager);
        if (workers == 0) return new(DatacenterHealth.Unhealthy, HealthReason.NoWorker);
        if (healthyWorkers < MajorityOf(workers))
            return new(DatacenterHealth.Degraded, HealthReason.FewWorkers);
        if (aliveManagers < MajorityOf(managers))
            return new(DatacenterHealth.Degraded, HealthReason.FewManagers);
        return availableCores <= 0
            ? new(DatacenterHealth.Busy, HealthReason.NoFreeCore)
            : new(DatacenterHealth.Healthy, HealthReason.None);
    }

    private static int MajorityOf(int count) => (count / 2) + 1;
}
