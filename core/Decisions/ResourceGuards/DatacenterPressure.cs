using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>The resources of a datacenter's workers, as a gate sees them.</summary>
/// <remarks>Of two managers' views it takes the newer one. If each has news that the other lacks, it takes
/// the one with the higher pressure. A datacenter under high pressure ranks behind the others until its
/// pressure is well below the limit.</remarks>
[Fingerprinted]
public sealed partial class DatacenterPressure : IMachine<PressureInput, PressureEffect, PressureVerdict>
{
    // By manager, so that an outdated view of a dead manager can be ignored.
    private readonly SortedMap<NodeId, (ClusterResources Resources, Instant At)> _told = [];

    /// <summary>Whether the pressure rose above the limit and has not fallen well below it since.</summary>
    public bool IsPressed { get; private set; }

    public Instant NextDeadline => Instant.Never;

    public PressureVerdict Step(PressureInput input, Instant now, Outbox<PressureEffect> outbox)
    {
        _told[input.Manager] = (input.Resources, now);
        var known = At(now);
        Invariant.Holds(known is not null);
        var wasPressed = IsPressed;
        IsPressed = Pressure.IsHigh(known.WorstPressure, wasPressed);
        if (IsPressed != wasPressed) outbox.Emit(new PressureEffect(IsPressed, known));
        return PressureVerdict.Accepted;
    }

    public void CheckInvariants() => Invariant.Holds(_told.Count > 0 || !IsPressed);

    /// <summary>The newest report; null if there is none or it is too old.</summary>
    public ClusterResources? At(Instant now)
    {
        ClusterResources? known = null;
        foreach (var (resources, at) in _told.Values)
        {
            if (now - at > ManagerClusterResourceView.Staleness) continue;
            known = known is null ? resources : ClusterResources.Merge(known, resources);
        }

        return known;
    }
}
