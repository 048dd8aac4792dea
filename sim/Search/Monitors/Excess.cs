using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>How long a workload has been over its budget, by the manual.</summary>
internal static class Excess
{
    private const int DipsMax = 2;

    /// <summary>The first sample of the last excess that no three samples in a row interrupt. Without one,
    /// the last sample.</summary>
    public static Instant Since(IReadOnlyList<(Instant At, bool IsOver)> samples)
    {
        var (since, dips) = (samples[^1].At, 0);
        for (var i = samples.Count - 1; i >= 0 && dips <= DipsMax; i--)
            (since, dips) = samples[i].IsOver ? (samples[i].At, 0) : (since, dips + 1);
        return since;
    }
}
