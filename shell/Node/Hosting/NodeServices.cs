using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Io.Journals;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>What a process gives each of its nodes, and the sizes they run with.</summary>
public sealed record NodeServices(MetricsRegistry Metrics, TimeProvider Time, ILogger Logger)
{
    public GateConfig Gate { get; init; } = GateConfig.Default;

    public ManagerConfig Manager { get; init; } = ManagerConfig.Default;

    public ClientConfig Client { get; init; } = ClientConfig.Default;

    public Func<int, WorkerConfig> Worker { get; init; } = WorkerConfig.Default;

    public NodeHostOptions Host { get; init; } = NodeHostOptions.Default;

    public TransportOptions Transport { get; init; } = TransportOptions.Default;

    /// <summary>What it means when a gate or manager starts on an empty directory.</summary>
    public EmptyDisk EmptyDisk { get; init; } = EmptyDisk.Unknown;

    /// <summary>Where workers keep files of jobs.</summary>
    public string TemporaryDirectory { get; init; } = Path.GetTempPath();

    /// <summary>Where workers keep crash reports; null for <see cref="TemporaryDirectory"/>.</summary>
    public string? StateDirectory { get; init; }

    public WalOptions Log { get; init; } = WalOptions.Default;

    /// <summary>Puts something between a node and its sockets; null for nothing.</summary>
    internal Func<NodeId, IPeerTransport, IMailbox<NodeInput>, IPeerTransport>? Network { get; init; }

    /// <summary>The address from which a datacenter sends a workflow's load; null if the system chooses.
    /// </summary>
    internal Func<string, WorkflowSpec, string?>? SourceOf { get; init; }

    /// <inheritdoc cref="HttpLoadConfig.RequestLog"/>
    internal RequestLogOrder? RequestLog { get; init; }

    /// <summary>Records the only node of the process; null for no journal.</summary>
    internal JournalWriter? Journal { get; init; }
}
