using System.Net;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Cluster;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>A whole cluster in this process whose gates serve HTTP.</summary>
internal sealed class ServedCluster : IAsyncDisposable
{
    private readonly EmbeddedCluster _cluster;
    private readonly bool _isTemporary;
    private readonly List<ApiServer> _apis = [];

    // Null where the system names the user of a connection.
    private readonly GateSecrets? _secrets = PortGuards.KnowUsers ? null : GateSecrets.OfUser();

    private ServedCluster(EmbeddedCluster cluster, bool isTemporary)
    {
        _cluster = cluster;
        _isTemporary = isTemporary;
    }

    /// <summary>Where the gates serve HTTP, the first one at the address that was asked for.</summary>
    public IReadOnlyList<Uri> Gates => [.. _apis.Select(api => new Uri(api.Url))];

    /// <summary>The link to the first gate's page, with its token if it has one.</summary>
    public string Page => _secrets?.Find(Gates[0]) is { } secret
        ? $"{GateClient.Name(Gates[0])}/#/?token={secret}"
        : GateClient.Name(Gates[0]);

    public string DataDirectory => _cluster.DataDirectory;

    /// <summary>Fails with the first node that fails; ends with nothing else.</summary>
    public Task Failure => _cluster.Failure;

    /// <summary>From the start until every worker was known to every gate.</summary>
    public TimeSpan ReadyAfter => _cluster.ReadyAfter;

    /// <param name="troubles">Only for <c>dev</c>.</param>
    public static async Task<ServedCluster> StartAsync(
        ClusterShape shape, ILogger logger, CancellationToken cancellation, DevTroubles? troubles = null)
    {
        var isOpen = SecurityWord.IsOpenInEnvironment();
        if (!isOpen && !IPAddress.IsLoopback(shape.Http.Address))
            throw new ConfigException(
                $"--http: everyone who reaches {shape.Http} could read and run jobs; use 127.0.0.1, or a "
                + "cluster with tokens ('hyperscale setup'). To let everybody in, set "
                + $"{SecurityWord.Variable}={SecurityWord.Open}");

        var options = new EmbeddedClusterOptions(
            shape.Gates, shape.Datacenters, shape.Managers, shape.Workers, shape.Cores, shape.DataDirectory)
        {
            // A signal first cancels a job or lets it end; who handles it disposes the cluster.
            EndsOnSignals = false,
            Names = shape.Names,
            RequestLog = shape.RequestLog,
            AllowedCommands = shape.AllowedCommands,
            Network = troubles?.Network,
            SourceOf = troubles is null ? null : troubles.SourceOf,
            Settings = GivenSettings.OfEnvironment(GivenSettings.OfProcess()),
        };
        new OtlpSettings().LogWarnings(logger);
        var cluster = await EmbeddedCluster.StartAsync(options, logger, cancellation);
        var served = new ServedCluster(cluster, isTemporary: shape.DataDirectory is null);
        try
        {
            var api = ServedNode.OptionsOf(shape.Http, options.Settings.Idempotency) with
            {
                MoreRoutes = troubles is null ? [] : new TroubleEndpoints(troubles, cluster).Routes,
                TestTarget = troubles?.Target,
                IsOpen = isOpen,
            };
            await served.ServeAsync(api, troubles, logger, cancellation);
            return served;
        }
        catch
        {
            await served.DisposeAsync();
            throw;
        }
    }

    /// <summary>Removes data that nobody wants to keep; the nodes are not asked and may fail.</summary>
    public void DropData()
    {
        if (_isTemporary) TemporaryFolder.Delete(_cluster.DataDirectory);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var gate in Gates) _secrets?.Forget(gate);
        await Task.WhenAll([.. _apis.Select(api => api.DisposeAsync().AsTask())]);
        await _cluster.DisposeAsync();
    }

    private async Task ServeAsync(
        ApiOptions first, DevTroubles? troubles, ILogger logger, CancellationToken cancellation)
    {
        foreach (var gate in _cluster.Topology.Gates)
        {
            var own = first with
            {
                Endpoint = _apis.Count == 0 ? first.Endpoint : new(first.Endpoint.Address, 0),
                OwnSecret = _secrets is null || first.IsOpen ? null : AccessToken.NewText(),
                // A stopped gate still takes the request that starts it again.
                Drops = troubles is null
                    ? null
                    : request => request.Path != TroubleEndpoints.Path && troubles.IsStopped(gate),
            };
            _apis.Add(await ApiServer.StartAsync(
                own,
                new HostedGate(() => _cluster.NodeOf(gate), _cluster.Topology, _cluster.Metrics),
                logger,
                cancellation));
            if (own.OwnSecret is { } secret) _secrets!.Keep(Gates[^1], secret);
        }
    }
}
