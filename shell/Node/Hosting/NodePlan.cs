using System.Diagnostics;
using System.Reflection;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Io.Journals;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Workloads;
using Hyperscale.Det.Shell.Workloads.Resources;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>What one node of a process is made of.</summary>
/// <param name="Cluster">What a gate hears of the datacenters; null on other nodes.</param>
internal sealed record NodePlan(
    INode Node,
    NodeRole Role,
    string Datacenter,
    Topology Topology,
    IReadOnlyDictionary<NodeId, PeerAddress> Addresses,
    Func<INodeLogObserver, INodeLog> OpenLog,
    WorkloadRunnerFactory? Workloads,
    ClusterMonitor? Cluster)
{
    /// <summary>The version, and after a plus the commit.</summary>
    private static readonly string Build = typeof(NodePlan).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    /// <summary>The same with a short commit, as git shows it.</summary>
    private static readonly string Release = Build.Split('+') is [var version, { Length: > 7 } commit]
        ? $"{version}+{commit[..7]}"
        : Build;

    /// <summary>Where the node keeps files of jobs; null on clients.</summary>
    public JobFileDirectory? Files { get; init; }

    /// <summary>Null on clients.</summary>
    public CrashFolder? Crashes { get; init; }

    /// <summary>The node's certificate; null without TLS.</summary>
    public NodeCertificates? Certificates { get; init; }

    /// <summary>Between two looks at the node's resources; null for none.</summary>
    public Duration? SampleInterval { get; init; }

    /// <summary>Whether the node is ready; null on clients.</summary>
    public NodeCondition? Condition { get; init; }

    /// <summary>Lets those look at the node who tell operators about it.</summary>
    public void Observe(NodeInput input, Instant now)
    {
        Cluster?.Observe(input, now);
        Condition?.Observe(now);
    }

    /// <summary>The node that a configuration describes.</summary>
    public static NodePlan Of(NodeSettings settings, NodeServices services)
    {
        var (id, datacenter, topology) = (settings.Id, settings.Datacenter, settings.Topology);
        var rules = settings.Role == NodeRole.Worker ? WorkloadRules.Of(settings) : WorkloadRules.None;
        var config = ConfigOf(settings, services);
        if (config is WorkerConfig worker) config = worker with { Commands = rules.Commands };
        INode node = config switch
        {
            GateConfig ofGate => new GateNode(id, topology, ofGate),
            ManagerConfig ofManager => new ManagerNode(id, datacenter, topology, ofManager),
            WorkerConfig ofWorker => new WorkerNode(id, datacenter, topology, ofWorker),
            _ => throw new UnreachableException($"unhandled {config}"),
        };
        var files = settings.DataDirectory.Length == 0
            ? JobFileDirectory.Temporary(services.TemporaryDirectory)
            : JobFileDirectory.In(settings.DataDirectory);
        var crashes = OpenCrashes(settings, services);
        return new NodePlan(
            crashes.Journal is { } journal
                ? new JournaledNode(node, OpeningOf(settings, config), journal, services.Time)
                : node,
            settings.Role, datacenter, topology, settings.Addresses,
            observer => settings.DataDirectory.Length == 0
                ? new NoLog()
                : OpenDisk(settings, services, observer),
            settings.Role == NodeRole.Worker
                ? ProcessWorkloadRunner.With(files, rules with
                {
                    SourceOf = workflow => services.SourceOf?.Invoke(datacenter, workflow),
                    RequestLog = services.RequestLog is { } log ? log with { Datacenter = datacenter } : null,
                })
                : null,
            node is GateNode gate
                ? new ClusterMonitor(
                    topology, services.Time, gate.SloOf, settings.Settings.Capacity.StalenessThreshold)
                { SignalsOf = gate.SignalsOf }
                : null)
        {
            Files = files,
            Crashes = crashes,
            Condition = new NodeCondition(node),
            SampleInterval = settings.Settings.Resources.SampleInterval,
        };
    }

    private static CrashFolder OpenCrashes(NodeSettings settings, NodeServices services)
    {
        var hasData = settings.DataDirectory.Length > 0;
        var owner = Uri.EscapeDataString($"{settings.Topology.ClusterId}-{settings.Id}".Replace('/', '-'));
        var shared = services.StateDirectory is [_, ..] state ? state : services.TemporaryDirectory;
        var path = hasData
            ? Path.Combine(settings.DataDirectory, DataDirectory.Crashes)
            : Path.Combine(shared, $"hyperscale-crashes-{owner}");
        var folder = new CrashFolder(path, Build, settings.Id, services.Time, services.Logger)
        {
            IsInSharedPlace = !hasData,
        };
        folder.Open(services.Journal);
        return folder;
    }

    private static JournalEntry.Opened OpeningOf(NodeSettings settings, object config) => new(
        Build, settings.Id, settings.Role, settings.Datacenter, settings.Topology, JournalJson.Of(config));

    private static object ConfigOf(NodeSettings settings, NodeServices services) => settings.Role switch
    {
        NodeRole.Gate => ConfigOf(services.Gate, settings.Settings),
        NodeRole.Manager => ConfigOf(services.Manager, settings.Settings),
        NodeRole.Worker => services.Worker(settings.Cores) with
        {
            Release = Release,
            MemoryBytes = MachineReader.TotalBytes(),
            Resources = settings.Settings.Resources,
            Files = settings.Settings.Files,
        },
        NodeRole.Client => throw new UnreachableException("no configuration describes a client"),
        _ => throw new UnreachableException($"unhandled {settings.Role}"),
    };

    private static GateConfig ConfigOf(GateConfig config, ReadSettings settings) => config with
    {
        Release = Release,
        Idempotency = settings.Idempotency,
        RetryBudget = settings.RetryBudget,
        BestEffort = settings.BestEffort,
        Capacity = settings.Capacity,
        Routing = settings.Routing,
        Archive = settings.Archive,
        Slo = settings.Slo,
        Files = settings.Files,
    };

    private static ManagerConfig ConfigOf(ManagerConfig config, ReadSettings settings) => config with
    {
        Release = Release,
        Idempotency = settings.Idempotency,
        HeartbeatInterval = settings.Capacity.HeartbeatInterval,
        Slo = settings.Slo,
        Files = settings.Files,
    };

    /// <summary>A node that asks the gates on behalf of this process.</summary>
    public static NodePlan OfClient(
        NodeId id,
        Topology topology,
        IReadOnlyDictionary<NodeId, PeerAddress> addresses,
        NodeServices services) =>
        new(
            new ClientNode(id, topology, services.Client), NodeRole.Client, "", topology, addresses,
            _ => new NoLog(), null, null);

    private static DiskLog OpenDisk(NodeSettings settings, NodeServices services, INodeLogObserver observer)
    {
        var owner = NodeDisk.OwnerOf(settings) with { Empty = services.EmptyDisk };
        var log = DiskLog.Open(settings.DataDirectory, owner, services.Log, observer);
        foreach (var note in log.Notes) ShellLog.LogNote(services.Logger, settings.Id, note);
        return log;
    }
}
