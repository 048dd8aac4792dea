using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>Log lines of the shell itself.</summary>
public static partial class ShellLog
{
    [LoggerMessage(1, LogLevel.Information, "{Node}: started as boot {Boot}, listening on {Address}")]
    public static partial void NodeStarted(ILogger logger, NodeId node, BootId boot, string address);

    [LoggerMessage(2, LogLevel.Information, "{Node}: stopped")]
    public static partial void NodeStopped(ILogger logger, NodeId node);

    [LoggerMessage(3, LogLevel.Critical,
        "{Node}: stopped because of a bug: an invariant does not hold")]
    public static partial void InvariantBroken(ILogger logger, NodeId node, Exception cause);

    [LoggerMessage(4, LogLevel.Critical, "{Node}: stopped because of an error")]
    public static partial void NodeFailed(ILogger logger, NodeId node, Exception cause);

    [LoggerMessage(413, LogLevel.Critical, "{Node}: stopped, because {Reason}")]
    public static partial void IdTaken(ILogger logger, NodeId node, string reason);

    [LoggerMessage(5, LogLevel.Warning,
        "{Node}: stopped before the disk confirmed the last {Records} records; it waited {Within}. No node "
        + "or client relies on them")]
    public static partial void StoppedBeforeDurable(
        ILogger logger, NodeId node, long records, TimeSpan within);

    [LoggerMessage(6, LogLevel.Warning, "{Node}: {Note}")]
    public static partial void LogNote(ILogger logger, NodeId node, string note);

    [LoggerMessage(7, LogLevel.Warning, "settings: {Warning}")]
    public static partial void SettingWarned(ILogger logger, string warning);

    [LoggerMessage(8, LogLevel.Error,
        "{Node}: {Shortage}. The node stores nothing until there is room. Free some space; the node then "
        + "continues by itself")]
    public static partial void DiskFull(ILogger logger, NodeId node, DiskShortage shortage);

    [LoggerMessage(9, LogLevel.Information, "{Node}: the disk has room again; the node continues")]
    public static partial void DiskFreed(ILogger logger, NodeId node);

    [LoggerMessage(10, LogLevel.Information, "{Node}: uses the certificate {File}, valid until {End}")]
    public static partial void CertificateUsed(ILogger logger, NodeId node, string file, string end);

    [LoggerMessage(11, LogLevel.Warning,
        "{Node}: the new certificate files cannot be used; the node keeps the certificate that it has: "
        + "{Reason}")]
    public static partial void CertificateNotReplaced(ILogger logger, NodeId node, string reason);

    [LoggerMessage(12, LogLevel.Warning,
        "{Node}: the certificate {File} is valid only until {End}; replace the file before that time, or "
        + "no node can connect to this one. No restart is needed")]
    public static partial void CertificateEnds(ILogger logger, NodeId node, string file, string end);

    [LoggerMessage(310, LogLevel.Warning,
        "{Node}: a certificate authority that it needs is valid only until {End}; replace it before that "
        + "time, as security.md in the manual says")]
    public static partial void AuthorityEnds(ILogger logger, NodeId node, string end);

    [LoggerMessage(20, LogLevel.Information, "{Node}: connected to {Peer} at {Address}, boot {Boot}")]
    public static partial void PeerConnected(
        ILogger logger, NodeId node, NodeId peer, string address, BootId boot);

    [LoggerMessage(21, LogLevel.Information, "{Node}: {Peer} connected from {Address}, boot {Boot}")]
    public static partial void PeerAccepted(
        ILogger logger, NodeId node, NodeId peer, string address, BootId boot);

    [LoggerMessage(22, LogLevel.Information, "{Node}: connection with {Peer} at {Address} ended: {Reason}")]
    public static partial void PeerDisconnected(
        ILogger logger, NodeId node, string peer, string address, string reason);

    [LoggerMessage(23, LogLevel.Warning, "{Node}: connection with {Peer} at {Address} refused: {Reason}")]
    public static partial void PeerRefused(
        ILogger logger, NodeId node, string peer, string address, string reason);

    [LoggerMessage(24, LogLevel.Debug,
        "{Node}: cannot reach {Peer} at {Address}: {Reason}; next try in {Wait}")]
    public static partial void DialFailed(
        ILogger logger, NodeId node, NodeId peer, string address, string reason, Duration wait);

    [LoggerMessage(25, LogLevel.Warning,
        "{Node}: {Peer} reads too slowly: dropped {Messages} messages with {Bytes} bytes")]
    public static partial void PeerTooSlow(
        ILogger logger, NodeId node, NodeId peer, int messages, long bytes);

    [LoggerMessage(26, LogLevel.Error,
        "{Node}: did not send {Message} to {Peer}: it has {Bytes} bytes, at most {Max} are allowed")]
    public static partial void MessageTooLarge(
        ILogger logger, NodeId node, string message, NodeId peer, int bytes, int max);

    [LoggerMessage(27, LogLevel.Warning, "{Node}: ignored a datagram from {Address}: {Reason}")]
    public static partial void DatagramIgnored(ILogger logger, NodeId node, string address, string reason);

    [LoggerMessage(28, LogLevel.Warning, "{Node}: cannot accept connections: {Reason}")]
    public static partial void AcceptFailed(ILogger logger, NodeId node, string reason);

    [LoggerMessage(29, LogLevel.Debug, "{Node}: could not send a datagram to {Peer}: {Reason}")]
    public static partial void DatagramNotSent(ILogger logger, NodeId node, NodeId peer, string reason);

    [LoggerMessage(30, LogLevel.Warning, "{Node}: cannot measure its CPU and memory use")]
    public static partial void SampleFailed(ILogger logger, NodeId node, Exception cause);

    [LoggerMessage(31, LogLevel.Information, "{Node}: guards workloads by {Enforcer}; {MemoryLimit}")]
    public static partial void EnforcerChosen(
        ILogger logger, NodeId node, string enforcer, string memoryLimit);

    [LoggerMessage(40, LogLevel.Information, "{Node}: HTTP API is at {Address}")]
    public static partial void ApiStarted(ILogger logger, NodeId node, string address);

    [LoggerMessage(41, LogLevel.Error, "{Node}: request {Method} {Path} failed")]
    public static partial void RequestFailed(
        ILogger logger, NodeId node, string method, string path, Exception cause);

    [LoggerMessage(42, LogLevel.Information, "{File}: has changed; {Count} tokens are valid from now on")]
    public static partial void TokensRead(ILogger logger, string file, int count);

    [LoggerMessage(43, LogLevel.Warning, "{Fault}; the tokens that were valid before stay valid")]
    public static partial void TokensUnusable(ILogger logger, string fault);

    [LoggerMessage(44, LogLevel.Information,
        "{Node}: audit change={Change} by={Name} from={Address} of={Subject} result={Result}{Jobs}")]
    public static partial void Changed(
        ILogger logger, NodeId node, string change, string name, string address, string subject,
        string result, string jobs);

    [LoggerMessage(46, LogLevel.Warning,
        "{Node}: the commands of jobs run as root; set commands.user in its node file to name another user")]
    public static partial void CommandsAreRoots(ILogger logger, NodeId node);

    [LoggerMessage(303, LogLevel.Warning,
        "{Node}: HYPERSCALE_PLATFORM=portable is for tests; with it, a power failure can lose stored jobs")]
    public static partial void NodeIsPortable(ILogger logger, NodeId node);

    [LoggerMessage(304, LogLevel.Warning, "the metrics of jobs did not reach their collector: {Fault}")]
    public static partial void MetricsNotSent(ILogger logger, string fault);

    [LoggerMessage(47, LogLevel.Information,
        "{Node}: records its inputs in {File}; the file contains whole jobs, with their headers and bodies")]
    public static partial void JournalOpened(ILogger logger, NodeId node, string file);

    [LoggerMessage(48, LogLevel.Warning,
        "{Node}: the journal stopped: {Reason}; the node goes on without it")]
    public static partial void JournalStopped(ILogger logger, NodeId node, string reason);
}
