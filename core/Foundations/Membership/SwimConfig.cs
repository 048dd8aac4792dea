using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Membership;

/// <summary>Settings of a membership group.</summary>
/// <param name="Members">All configured members, this node included; at most
/// <see cref="SwimFields.UpdatesMax"/>.</param>
/// <param name="ProbePeriod">Between two probes while this node is healthy; longer otherwise.</param>
/// <param name="ProbeTimeoutMin">The shortest wait for a direct answer. The probe period is at least twice as
/// long.</param>
/// <param name="SuspicionMultiplier">The shortest suspicion in probe periods, for a group of up to
/// ten.</param>
/// <param name="SuspicionMaxFactor">The longest suspicion as a multiple of the shortest.</param>
/// <param name="IndirectProbes">How many others are asked to probe a silent member.</param>
/// <param name="PushPullPeriod">Between two full exchanges with another member, plus or minus a
/// quarter.</param>
public sealed record SwimConfig(
    NodeId Self,
    IReadOnlyList<NodeId> Members,
    Duration ProbePeriod,
    Duration ProbeTimeoutMin,
    int SuspicionMultiplier,
    int SuspicionMaxFactor,
    int IndirectProbes,
    Duration PushPullPeriod)
{
    public static SwimConfig Default(NodeId self, IReadOnlyList<NodeId> members) => new(
        self,
        members,
        ProbePeriod: Duration.FromSeconds(1),
        ProbeTimeoutMin: Duration.FromMilliseconds(500),
        SuspicionMultiplier: 3,
        SuspicionMaxFactor: 4,
        IndirectProbes: 3,
        PushPullPeriod: Duration.FromSeconds(30));

    /// <summary>Whether the settings are valid.</summary>
    public bool IsValid =>
        Members.Contains(Self) && Members.Count <= SwimFields.UpdatesMax
        && Members.Distinct().Count() == Members.Count
        && ProbeTimeoutMin > Duration.Zero && ProbeTimeoutMin * 2 <= ProbePeriod
        && ProbePeriod * (Swim.HealthMax + 1) <= SwimFields.NackAfterMax
        && SuspicionMultiplier >= 1 && SuspicionMaxFactor >= 1 && IndirectProbes >= 0
        && PushPullPeriod > Duration.Zero;

    /// <summary>How many others can confirm a suspicion, without the accuser and the suspect.</summary>
    public int ConfirmationsMax => Math.Max(0, Math.Min(IndirectProbes, Members.Count - 2));

    /// <summary>The shortest and longest time from suspicion to death.</summary>
    /// <param name="rttBound">Answers of the suspect rarely take longer.</param>
    /// <param name="health">Local health of the node that suspects; 0 is good.</param>
    public (Duration Min, Duration Max) Suspicion(Duration rttBound, int health)
    {
        // 1 for groups of up to ten, then log10(n), because news take longer to spread.
        var spread = Math.Max(
            1000, NaturalLog.Thousandths(Members.Count) * 1000 / NaturalLog.Thousandths(10));
        var min = (ProbePeriod + rttBound) * SuspicionMultiplier * (health + 1) * spread / 1000;
        return (min, min * SuspicionMaxFactor);
    }
}
