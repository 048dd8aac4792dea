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

    /// <summary>Whether a worker that hears its manager and does not drain takes work.</summary>
    /// <param name="told">Null if its heartbeat has no resources.</param>
    /// <param name="stoodBack">Whether it was not well before.</param>
    public static WorkerStanding ChooseStanding(WorkerResourceReport? told, bool stoodBack)
    {
        if (told is null) return WorkerStanding.Well;
        if (told.OverBudget is not null) return WorkerStanding.OverBudget;
        var isPressed = IsHigh(Math.Max(told.CpuPressure, told.MemoryPressure), stoodBack);
        return isPressed ? WorkerStanding.Pressed : WorkerStanding.Well;
    }
}

/// <summary>How a worker's resources affect placement.</summary>
public enum WorkerStanding : byte
{
    Well,

    /// <summary>Under high pressure: other workers come first.</summary>
    Pressed,

    /// <summary>Over its own budget: it takes no work.</summary>
    OverBudget,

    /// <summary>It is about to stop: it takes no work.</summary>
    Draining,

    /// <summary>Its heartbeats or their answers are missing: it takes no work.</summary>
    Silent,
}
