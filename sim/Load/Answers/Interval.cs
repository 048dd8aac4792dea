namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>The values that a model allows, with both bounds.</summary>
internal readonly record struct Interval(double Least, double Most)
{
    /// <summary>Any share.</summary>
    public static readonly Interval Open = new(0, 1);

    public static implicit operator Interval(double exact) => new(exact, exact);

    public static Interval operator +(Interval a, Interval b) => new(a.Least + b.Least, a.Most + b.Most);

    /// <summary>What is left of one share beside another; never below zero.</summary>
    public static Interval operator -(Interval a, Interval b) =>
        new(Math.Max(0, a.Least - b.Most), Math.Max(0, a.Most - b.Least));

    public static Interval operator *(Interval a, Interval b) => new(a.Least * b.Least, a.Most * b.Most);

    public static Interval Larger(Interval a, Interval b) =>
        new(Math.Max(a.Least, b.Least), Math.Max(a.Most, b.Most));

    public static Interval Between(double a, double b) => new(Math.Min(a, b), Math.Max(a, b));

    /// <summary>From 0 to 1. Nothing is a share of nothing.</summary>
    public static double Share(double part, double all) => all <= 0 ? 0 : Math.Clamp(part / all, 0, 1);

    public Interval Widen(double by) => new(Least - by, Most + by);

    public bool Contains(double value) => Least <= value && value <= Most;

    public override string ToString() => Least == Most
        ? FormattableString.Invariant($"{Least:0.######}")
        : Most == double.MaxValue ? FormattableString.Invariant($"at least {Least:0.######}")
        : FormattableString.Invariant($"{Least:0.######} to {Most:0.######}");
}
