namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>The used share of a resource.</summary>
public static class Pressure
{
    /// <summary>Above this, other workers get new work first.</summary>
    public const double High = 0.85;

    /// <summary>High pressure ends below this.</summary>
    public const double LowAgain = High - 0.1;

    /// <summary>0 to 1; 0 if the total is 0.</summary>
    public static double Of(double used, double total) => total > 0 ? Math.Clamp(used / total, 0, 1) : 0;

    /// <summary>Whether it is high. It stays high until it is clearly lower, so that it does not switch
    /// often.</summary>
    public static bool IsHigh(double pressure, bool wasHigh) => pressure >= (wasHigh ? LowAgain : High);
}
