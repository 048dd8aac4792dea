using System.Diagnostics;
using System.Diagnostics.Metrics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>Log lines and metrics about the ended jobs that a gate keeps.</summary>
internal sealed class ArchiveTelemetry(Meter meter, ILogger logger)
{
    private readonly Counter<long> _expired = meter.CreateCounter<long>(
        "hyperscale.jobs.expired", null, "Ended jobs deleted, by cause: age or size");

    private readonly Gauge<long> _bytes = meter.CreateGauge<long>(
        "hyperscale.archive", "By", "Size of the gate's files of ended jobs, missing ones included");

    private readonly Gauge<int> _missing = meter.CreateGauge<int>(
        "hyperscale.archive.files_missing", null, "Files of ended jobs that the gate lacks or found damaged");

    public void Begin(KeyValuePair<string, object?> gate)
    {
        foreach (var cause in (string[])["age", "size"]) _expired.Add(0, gate, new("cause", cause));
    }

    public void On(NodeId node, TelemetryEvent telemetry)
    {
        var gate = new KeyValuePair<string, object?>("node", node.Name);
        switch (telemetry)
        {
            case TelemetryEvent.ArchiveFileFailed failed:
                NodeLog.ArchiveFileFailed(logger, node, failed.File, failed.Fault);
                break;
            case TelemetryEvent.ArchiveIncomplete lack:
                NodeLog.ArchiveIncomplete(logger, node, lack.Files, lack.Group, lack.First);
                break;
            case TelemetryEvent.ArchiveRepaired:
                NodeLog.ArchiveRepaired(logger, node);
                break;
            case TelemetryEvent.JobsExpiredByAge old:
                NodeLog.JobsExpiredByAge(logger, node, old.Jobs, old.Group, old.Retention);
                _expired.Add(old.Jobs, gate, new("cause", "age"));
                break;
            case TelemetryEvent.JobsExpiredBySize excess:
                NodeLog.JobsExpiredBySize(logger, node, excess.Jobs, excess.Group);
                _expired.Add(excess.Jobs, gate, new("cause", "size"));
                break;
            case TelemetryEvent.ArchiveMeasured measured:
                _bytes.Record(measured.Bytes, gate);
                _missing.Record(measured.FilesMissing, gate);
                break;
            case TelemetryEvent.ResultTooLarge large:
                NodeLog.ResultTooLarge(logger, node, large.Job, large.Bytes, large.BytesMax);
                break;
            default:
                throw new UnreachableException($"unhandled {telemetry}");
        }
    }
}
