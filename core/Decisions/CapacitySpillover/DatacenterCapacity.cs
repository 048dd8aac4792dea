using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>A datacenter's health, best first. Jobs go to the healthiest datacenters.</summary>
public enum DatacenterHealth : byte
{
    Healthy,

    /// <summary>No core is free, which is normal for a load generator.</summary>
    Busy,
    Degraded,
    Unhealthy,
}

/// <summary>The cores of a datacenter as a gate sees them.</summary>
/// <param name="TotalCores">Includes cores of silent managers.</param>
/// <param name="AvailableCores">Free cores that were reported lately, minus dispatches that no heartbeat
/// shows yet.</param>
/// <param name="Estimate">For the job that is routed; null if its wait is endless or unknown.</param>
/// <param name="Utilization">1 - available / total; 1 without cores.</param>
/// <param name="Age">Since the newest heartbeat; null if there was none.</param>
/// <param name="IsFresh">Whether the numbers are valid.</param>
public sealed record DatacenterCapacity(
    string Datacenter,
    int TotalCores,
    int AvailableCores,
    CoreEstimate? Estimate,
    double Utilization,
    DatacenterHealth Health,
    Duration? Age,
    bool IsFresh)
{
    /// <summary>All the time that the job would wait for cores.</summary>
    public Duration? EstimatedWait => Estimate?.Total;

    public bool HasCores => EstimatedWait == Duration.Zero;
}
