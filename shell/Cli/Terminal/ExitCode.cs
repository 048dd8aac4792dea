namespace Hyperscale.Det.Shell.Cli.Terminal;

/// <summary>Exit codes of the process. If a signal ends it at once, the code is 128 plus the signal's number,
/// as shells expect.</summary>
public enum ExitCode
{
    Ok = 0,
    InternalError = 1,

    /// <summary>Wrong arguments, an unusable file, or an invalid job.</summary>
    Usage = 2,
    JobFailed = 3,
    JobCancelled = 4,

    /// <summary>No gate answered, or none could say whether it accepted the request.</summary>
    Unreachable = 5,
    ThresholdCrossed = 6,

    /// <summary>Too much of the job's load was not sent or is unknown.</summary>
    Inconclusive = 7,
}
