using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Node.Joining;

/// <summary>Log lines about workers that join.</summary>
internal static partial class JoinLog
{
    [LoggerMessage(300, LogLevel.Error, "no worker can join or renew here: {Reason}")]
    public static partial void FilesUnusable(ILogger logger, string reason);

    [LoggerMessage(301, LogLevel.Warning, "cannot join yet, and tries again: {Reason}")]
    public static partial void NotJoined(ILogger logger, string reason);

    [LoggerMessage(302, LogLevel.Warning,
        "{Node}: cannot renew its certificate. It tries again, and stops on {End}: {Reason}")]
    public static partial void NotRenewed(ILogger logger, NodeId node, string end, string reason);
}
