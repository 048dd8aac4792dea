using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>What a node logs about its internal errors.</summary>
internal static partial class CrashLog
{
    [LoggerMessage(320, LogLevel.Critical, "{Node}: crash report: {File} (job: {Job})")]
    public static partial void Reported(ILogger logger, NodeId node, string job, string file);

    [LoggerMessage(321, LogLevel.Warning, "{Node}: starts again after {Error}; crash report: {File}")]
    public static partial void Restarted(ILogger logger, NodeId node, string error, string file);

    [LoggerMessage(322, LogLevel.Warning,
        "{Node}: does not drive job {Job} again; unless it has ended, it fails with an internal error")]
    public static partial void JobFails(ILogger logger, NodeId node, JobId job);

    [LoggerMessage(323, LogLevel.Warning,
        "{Node}: an error of this process, but of no earlier one, replays with version {Version}: "
        + "hyperscale-sim replay --journal {File}")]
    public static partial void Replay(ILogger logger, NodeId node, string version, string file);

    [LoggerMessage(324, LogLevel.Warning, "{Node}: cannot use {File} for crash reports: {Reason}")]
    public static partial void Unusable(ILogger logger, NodeId node, string file, string reason);
}
