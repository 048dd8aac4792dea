using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Predicts from the pressure on a datacenter's workers the score that they will cause, before any
/// latency shows it (AD-42).</summary>
/// <remarks>With the default settings, risk = 1 + 0.7 x CPU x confidence + 0.4 x memory x confidence, and
/// prediction = 0.6 x score + 0.4 x risk. CPU and memory are the used shares of the workers. The score is 1
/// unless the datacenter is slow for two targets, so one slow target changes no prediction.</remarks>
public static class ResourceAwareSloPredictor
{
    /// <summary>Workers that use less of their CPU and memory slow no job down, so none leaves them.
    /// </summary>
    public const double ShareMin = 0.5;

    /// <summary>1 for idle workers; lower is better. Null if prediction is turned off.</summary>
    /// <param name="blamed">How many times slower the datacenter is for several targets. The latencies of one
    /// slow target say nothing about workers, so only these count.</param>
    public static double? Predict(
        SloConfig config, SlowRatios blamed, ResourcePressure cpu, ResourcePressure memory)
    {
        if (!config.IsEnabled || !config.Prediction.IsEnabled) return null;
        var score = (config.P50Weight * Math.Max(1, blamed.P50))
            + (config.P95Weight * Math.Max(1, blamed.P95)) + (config.P99Weight * Math.Max(1, blamed.P99));
        var (_, ofCpu, ofMemory, blend) = config.Prediction;
        var risk = 1 + (ofCpu * cpu.Trusted) + (ofMemory * memory.Trusted);
        return ((1 - blend) * score) + (blend * risk);
    }
}

/// <summary>The estimated use of a resource, as shares of all that there is.</summary>
/// <param name="Deviation">The standard deviation of the estimate.</param>
public readonly record struct ResourcePressure(double Share, double Deviation)
{
    /// <summary>The share times its confidence, which is 1 / (1 + relative uncertainty).</summary>
    public double Trusted
    {
        get
        {
            Invariant.Holds(Share is >= 0 and <= 1);
            return Share == 0 ? 0 : Share * Share / (Share + Deviation);
        }
    }
}
