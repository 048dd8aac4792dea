using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Cluster;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>A whole cluster in this process whose gates serve HTTP.</summary>
internal sealed class ServedCluster : IAsyncDisposable
{
    private readonly EmbeddedCluster _cluster;
    private readonly bool _isTemporary;
    private readonly List<ApiServer> _apis = [];

    private ServedCluster(EmbeddedCluster cluster, bool isTemporary)
    {
        _cluster = cluster;
        _isTemporary = isTemporary;
    }

    /// <summary>Where the gates serve HTTP, the first one at the address that was asked for.</summary>
    public IReadOnlyList<Uri> Gates => [.. _apis.Select(api => new Uri(api.Url))];

    public string DataDirectory => _cluster.DataDirectory;

    /// <summary>Fails with the first node that fails; ends with nothing else.</summary>
    public Task Failure => _cluster.Failure;

    /// <summary>From the start until every worker was known to every gate.</summary>
    public TimeSpan ReadyAfter => _cluster.ReadyAfter;

    /// <param name="troubles">Only for <c>dev</c>.</param>
    public static async Task<ServedCluster> StartAsync(
        ClusterShape shape, ILogger logger, CancellationToken cancellation, DevTroubles? troubles = null)
    {
        var options = new EmbeddedClusterOptions(
            shape.Gates, shape.Datacenters, shape.Managers, shape.Workers, shape.Cores, shape.DataDirectory)
        {
            // A signal first cancels a job or lets it end; who handles it disposes the cluster.
            EndsOnSignals = false,
            Names = shape.Names,
            Network = troubles?.Network,
            SourceOf = troubles is null ? null : troubles.SourceOf,
            Settings = GivenSettings.OfEnvironment(GivenSettings.OfProcess()),
        };
        options.Settings.LogWarnings(logger);
        var cluster = await EmbeddedCluster.StartAsync(options, logger, cancellation);
        var served = new ServedCluster(cluster, isTemporary: shape.DataDirectory is null);
        try
        {
            var api = ServedNode.OptionsOf(shape.Http, options.Settings.Idempotency) with
            {
                MoreRoutes = troubles is null ? [] : new TroubleEndpoints(troubles, cluster).Routes,
                TestTarget = troubles?.Target,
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
        }
    }
}
