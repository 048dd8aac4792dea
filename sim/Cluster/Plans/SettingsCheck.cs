using System.Text.Json;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Refuses settings with which no node can work. A run would report them as bugs of the
/// nodes.</summary>
internal static class SettingsCheck
{
    /// <summary>The first fault; null if there is none.</summary>
    public static string? Fault(Plan plan)
    {
        var options = plan.Options;
        (string Path, object? Value)[] settings =
        [
            ("options.gate", options.Gate),
            ("options.manager", options.Manager),
            ("options.worker", options.Worker),
            ("options.client", options.Client),
            ("options.host.batchMax", options.Host.BatchMax),
            ("options.host.invariantsEvery", options.Host.InvariantsEvery),
            ("options.host.lookInterval", options.Host.LookInterval),
            ("options.disk.batchRecordsMax", options.Disk.BatchRecordsMax),
            ("options.disk.segmentBytes", options.Disk.SegmentBytes),
            ("options.network.queueMax", options.Network.QueueMax),
            ("options.workload.reportInterval", options.Workload.ReportInterval),
            .. plan.Faults.Select((fault, i) =>
                ($"faults[{i}].settings", (fault as PlannedFault.Stop)?.Settings)),
        ];
        return settings.SelectMany(one => FaultsOf(one.Path, one.Value, mayBeZero: false)).FirstOrDefault();
    }

    private static IEnumerable<string> FaultsOf(string path, object? value, bool mayBeZero) => value switch
    {
        < 0 or < 0L or < 0.0 => [$"{path}: is negative; use {(mayBeZero ? "0 or more" : "more than 0")}"],
        0 or 0L or Duration { Nanoseconds: 0 } when !mayBeZero => [$"{path}: is 0; use more than 0"],
        null or Duration => [],
        _ => value.GetType().GetProperties()
            .Where(setting => setting.CanWrite && setting.GetIndexParameters().Length == 0)
            .SelectMany(setting => FaultsOf(
                $"{path}.{JsonNamingPolicy.CamelCase.ConvertName(setting.Name)}", setting.GetValue(value),
                MayBeZero(value, setting.Name))),
    };

    private static bool MayBeZero(object config, string name) =>
        config is RetryBudgetConfig or SustainedTimes
        || name is nameof(CapacityConfig.MaxWait) or nameof(CapacityConfig.MaxLatencyPenaltyMs)
            or nameof(ResourceConfig.GracePeriod) or nameof(ArchiveConfig.Retention)
            or nameof(ArchiveConfig.JobsInMemory) or nameof(WorkerConfig.MemoryBytes);
}
