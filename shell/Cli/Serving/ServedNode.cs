using System.Net;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Journals;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Hosting;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Node.Joining;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>The one node of this process; it may serve HTTP as well.</summary>
internal sealed class ServedNode : IAsyncDisposable
{
    private readonly MetricsRegistry _metrics;
    private readonly RunningNode _node;
    private readonly HostedNode _hosted;
    private readonly ApiServer? _api;

    private readonly Duration _drainTimeout;

    private ServedNode(MetricsRegistry metrics, RunningNode node, ApiServer? api, NodeSettings settings)
    {
        _drainTimeout = settings.Settings.Drain.Timeout;
        _hosted = new HostedNode(node, settings.Topology, metrics);
        _metrics = metrics;
        _node = node;
        _api = api;
    }

    /// <summary>Null on gates.</summary>
    private LoadStopSocket? LoadStop { get; init; }

    /// <inheritdoc cref="RunningNode.IsServing"/>
    public bool IsServing => _node.IsServing;

    /// <inheritdoc cref="INodeApi.WhyNotServing"/>
    public string? WhyNotReady => _hosted.WhyNotServing;

    /// <inheritdoc cref="RunningNode.UnreachablePeers"/>
    public int UnreachablePeers => _node.UnreachablePeers;

    public TimeSpan DrainTimeout => TimeSpan.FromMilliseconds(_drainTimeout.Milliseconds);

    /// <summary>Where the node serves HTTP; null if it does not.</summary>
    public string? Url => _api?.Url;

    /// <summary>Ends with the node, faulted when it failed.</summary>
    public Task Completion => _node.Completion;

    /// <summary>A node that failed has said why in its log. A restart does not free a taken id.</summary>
    public ExitCode ExitCode => Completion.Exception?.InnerException switch
    {
        null => ExitCode.Ok,
        NodeFailedException { InnerException: IdTakenException } => ExitCode.Usage,
        _ => ExitCode.InternalError,
    };

    public static async Task<ServedNode> StartAsync(
        NodeSettings settings, ILogger logger, JournalWriter? journal = null)
    {
        new OtlpSettings().LogWarnings(logger);
        var tokens = settings.TokensFile is { } file
            ? AccessTokens.Open(file, TimeProvider.System, logger)
            : null;
        PrepareForCommands(settings, logger);
        if (!Os.IsNative) ShellLog.NodeIsPortable(logger, settings.Id);
        var metrics = new MetricsRegistry();
        RunningNode? node = null;
        try
        {
            node = RunningNode.Start(settings, new NodeServices(metrics, Os.Clock, logger)
            {
                Journal = journal,
                // systemd names it. A private /tmp would not outlive the process.
                StateDirectory = Environment.GetEnvironmentVariable("STATE_DIRECTORY")?.Split(':')[0],
            });
            var api = settings.HttpListen is { } endpoint
                ? await ApiServer.StartAsync(
                    OptionsOf(endpoint, settings.Settings.Idempotency) with
                    {
                        Certificates = node.Certificates,
                        Admission = WorkerAdmission.Of(settings, TimeProvider.System),
                        Tokens = tokens,
                        IsOpen = settings.IsOpen,
                        AllowedTargets = settings.AllowedTargets,
                        DataDirectory = settings.DataDirectory,
                    },
                    settings.Role == NodeRole.Gate
                        ? new HostedGate(node, settings.Topology, metrics)
                        : new HostedNode(node, settings.Topology, metrics),
                    logger, CancellationToken.None)
                : null;
            return new ServedNode(metrics, node, api, settings)
            {
                LoadStop = settings.Role != NodeRole.Gate && OperatingSystem.IsLinux()
                    ? LoadStopSocket.Open(node, logger)
                    : null,
            };
        }
        catch
        {
            if (node is not null) await node.DisposeAsync();
            metrics.Dispose();
            throw;
        }
    }

    private static void PrepareForCommands(NodeSettings settings, ILogger logger)
    {
        if (WorkloadRules.DefaultUser is not null) return;
        if (settings.Commands is not { User: null, Allowed: null or { Count: > 0 } }) return;

        // They run as the worker's user, and could read its variables in /proc.
        Os.Process.HideMemory();
        if (Environment.IsPrivilegedProcess) ShellLog.CommandsAreRoots(logger, settings.Id);
    }

    public static ApiOptions OptionsOf(IPEndPoint endpoint, IdempotencyConfig idempotency) =>
        new(endpoint)
        {
            PendingWithin = TimeSpan.FromMilliseconds(idempotency.PendingWaitTimeout.Milliseconds),
            StatusInterval = TimeSpan.FromSeconds(15),
        };

    /// <summary>Has the node end its work and hand over what it leads, for a limited time. Clients are still
    /// served.</summary>
    public Task DrainAsync() => _node.DrainAsync(_drainTimeout);

    /// <summary>Ends the open requests, then the node.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_api is not null) await _api.DisposeAsync();
        if (OperatingSystem.IsLinux() && LoadStop is not null) await LoadStop.DisposeAsync();
        await _node.DisposeAsync();
        _metrics.Dispose();
    }
}
