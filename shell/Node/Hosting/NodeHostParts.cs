using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Io.Journals;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>Sizes of a node's host.</summary>
/// <param name="MailboxBound">Inputs that may wait before peers and clients are slowed down.</param>
/// <param name="BatchMax">Most inputs stepped between two writes to the log.</param>
/// <param name="StopWithin">How long a graceful stop may wait for the disk.</param>
public sealed record NodeHostOptions(int MailboxBound, int BatchMax, TimeSpan StopWithin)
{
    public static readonly NodeHostOptions Default =
        new(4096, 512, TimeSpan.FromMilliseconds(NodeProcess.FlushWithin.Milliseconds));
}

/// <summary>What a host runs a node with.</summary>
/// <param name="OpenLog">Opens the node's log; its exceptions pass through the start of the host.</param>
/// <param name="Workloads">Makes the workload runner; null on nodes that run none.</param>
/// <param name="Observe">Sees every input on the host's thread once the node has taken it, and the node's
/// time then; null for nobody.</param>
public sealed record NodeHostParts(
    INode Node,
    IMailbox<NodeInput> Mailbox,
    IPeerTransport Transport,
    Func<INodeLogObserver, INodeLog> OpenLog,
    WorkloadRunnerFactory? Workloads,
    ITelemetrySink Telemetry,
    Action<NodeInput, Instant>? Observe,
    TimeProvider Time,
    NodeHostOptions Options,
    ILogger Logger)
{
    /// <summary>Where the node keeps files of jobs; null on nodes that keep none.</summary>
    public JobFileDirectory? Files { get; init; }

    /// <summary>Null on clients.</summary>
    internal CrashFolder? Crashes { get; init; }

    /// <summary>Null without TLS.</summary>
    internal NodeCertificates? Certificates { get; init; }

    /// <summary>Between two looks at the machine and what runs on it; null for none.</summary>
    public Duration? SampleInterval { get; init; }
}
