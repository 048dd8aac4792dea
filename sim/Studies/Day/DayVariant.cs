using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>How a run differs from the ordinary day.</summary>
public enum DayVariant : byte
{
    Ordinary,

    /// <summary>Only the jitter of the network differs, so its totals show how large chance is.</summary>
    Placebo,
    WithoutKeys,
    WithoutGuards,
    WithoutSlo,
    WithoutSpillover,
    WithoutRetries,
    WithoutLearning,
}

internal static class DayVariants
{
    public static GateConfig GetGateConfig(this DayVariant variant)
    {
        var gate = GateConfig.Default;
        return gate with
        {
            Slo = gate.Slo with { IsEnabled = variant != DayVariant.WithoutSlo },
            Capacity = gate.Capacity with { IsSpilloverEnabled = variant != DayVariant.WithoutSpillover },
            Routing = gate.Routing with { IsEnabled = variant != DayVariant.WithoutLearning },
            RetryBudget = variant == DayVariant.WithoutRetries
                ? gate.RetryBudget with { Default = 0 }
                : gate.RetryBudget,
        };
    }

    public static ManagerConfig GetManagerConfig(this DayVariant variant) =>
        ManagerConfig.Default with { Slo = variant.GetGateConfig().Slo };

    public static WorkerConfig GetWorkerConfig(this DayVariant variant, int cores)
    {
        var worker = WorkerConfig.Default(cores);
        return worker with
        {
            MemoryBytes = DayWorkers.MemoryBytes,
            Resources = worker.Resources with { IsEnabled = variant != DayVariant.WithoutGuards },
        };
    }
}
