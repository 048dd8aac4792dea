using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Membership;

/// <summary>A member's claim to be alive. It replaces claims with a smaller number. Only the member itself
/// makes it.</summary>
/// <param name="Number">0 to <see cref="NumberMax"/>.</param>
/// <param name="Boot">The boot that made the claim.</param>
public readonly record struct Incarnation(
    [Field(2, Name = "incarnation", Max = Incarnation.NumberMax)] long Number,
    [Field(1)] BootId Boot) : IComparable<Incarnation>
{
    /// <summary>The largest number. If a peer reports it for a member, that member is silenced until its next
    /// start. It cannot be reached by contradictions.</summary>
    public const long NumberMax = 1L << 62;

    /// <summary>The first claim after a start. It is above all claims of earlier starts if the disk counts
    /// the starts. If not, the member hears about its earlier claims and goes <see cref="Over"/>
    /// them.</summary>
    public static Incarnation First(BootId boot) => new((long)(boot.Starts & 0x3FFF_FFFF) << 32, boot);

    /// <summary>A claim of the same boot, above this one and the reported one.</summary>
    public Incarnation Over(Incarnation told) =>
        this with { Number = Math.Min(NumberMax, Math.Max(Number, told.Number) + 1) };

    public int CompareTo(Incarnation other)
    {
        var byNumber = Number.CompareTo(other.Number);
        return byNumber != 0 ? byNumber : Boot.Value.CompareTo(other.Boot.Value);
    }

    public static bool operator <(Incarnation a, Incarnation b) => a.CompareTo(b) < 0;

    public static bool operator >(Incarnation a, Incarnation b) => a.CompareTo(b) > 0;

    public static bool operator <=(Incarnation a, Incarnation b) => a.CompareTo(b) <= 0;

    public static bool operator >=(Incarnation a, Incarnation b) => a.CompareTo(b) >= 0;

    public override string ToString() => $"{Number:x}@{Boot}";
}
