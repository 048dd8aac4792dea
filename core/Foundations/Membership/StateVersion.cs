using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Membership;

/// <summary>Orders the states of a node: first by life, then by number.</summary>
/// <param name="Life">0 if the numbers continue across restarts.</param>
[Encoded]
public readonly partial record struct StateVersion(
    [Field(1, Max = StateVersion.LifeMax)] long Life,
    [Field(2)] long Number) : IComparable<StateVersion>
{
    public const long LifeMax = uint.MaxValue;

    public int CompareTo(StateVersion other) =>
        Life != other.Life ? Life.CompareTo(other.Life) : Number.CompareTo(other.Number);

    /// <summary>The next version for a node that lost its disk and counts its lives anew, if others know this
    /// version of it.</summary>
    public StateVersion Over(StateVersion told) =>
        told > this && told.Life < LifeMax ? new StateVersion(told.Life + 1, 0) : this;

    public static bool operator <(StateVersion a, StateVersion b) => a.CompareTo(b) < 0;

    public static bool operator >(StateVersion a, StateVersion b) => a.CompareTo(b) > 0;

    public static bool operator <=(StateVersion a, StateVersion b) => a.CompareTo(b) <= 0;

    public static bool operator >=(StateVersion a, StateVersion b) => a.CompareTo(b) >= 0;
}
