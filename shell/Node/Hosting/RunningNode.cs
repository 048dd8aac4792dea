using System.Net;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>One node of a cluster at work in this process: its machine, log, workloads and connections.
/// </summary>
public sealed class RunningNode : IAsyncDisposable
{
    private readonly NodeHost _host;
    private readonly PeerTransport _transport;
    private readonly ChannelMailbox<NodeInput> _mailbox;
    private readonly ILogger _logger;
    private readonly LoadMetrics _loads;

    private RunningNode(
        NodePlan plan, NodeServices services, ChannelMailbox<NodeInput> mailbox, PeerTransport transport)
    {
        _logger = services.Logger;
        _mailbox = mailbox;
        _transport = transport;
        Cluster = plan.Cluster;
        Condition = plan.Condition;
        Certificates = plan.Certificates;
        INodeLog? log = null;
        var telemetry = new NodeTelemetry(services.Metrics.Meter, services.Logger);
        telemetry.Begin(plan.Node.Id, plan.Role);
        var network = services.Network?.Invoke(plan.Node.Id, transport, mailbox) ?? transport;
        _host = NodeHost.Start(new NodeHostParts(
            plan.Node, mailbox, network, observer => log = plan.OpenLog(observer), plan.Workloads,
            telemetry, plan.Observe, services.Time, services.Host, services.Logger)
        {
            SampleInterval = plan.SampleInterval,
            Files = plan.Files,
            Crashes = plan.Crashes,
            Certificates = plan.Certificates,
        });
        transport.Start(_host.Boot, (log as DiskLog)?.Origin);
        ShellLog.NodeStarted(_logger, Id, _host.Boot, ListenAddress?.ToString() ?? "no address");
        if (Certificates is not null && Condition is { } heard)
            CertificateMetrics.Add(services.Metrics.Meter, Id, Certificates.Report, heard.EndingCertificates);
        _loads = services.Metrics.Loads;
        if (Cluster is not null && Condition is not null) _loads.Add(Condition.Loads, _logger);
        Completion = EndAsync();
        _ = FailWithTransportAsync();
    }

    public NodeId Id => _host.Id;

    /// <summary>Whether the node has recovered and takes requests.</summary>
    public bool IsServing => _host.IsServing;

    /// <inheritdoc cref="NodeHost.IsStuck"/>
    public bool IsStuck => _host.IsStuck;

    /// <summary>Whether the node was asked to stop and still works.</summary>
    public bool IsDraining => _host.IsDraining;

    /// <summary>What the node's disk has no room for; null while it has.</summary>
    public DiskShortage? DiskShortage => _host.DiskShortage;

    /// <summary>Where peers connect; null for a node that only dials.</summary>
    public IPEndPoint? ListenAddress => _transport.Address;

    /// <inheritdoc cref="PeerTransport.UnreachablePeers"/>
    public int UnreachablePeers => _transport.UnreachablePeers;

    /// <summary>What a gate hears of the datacenters; null on other nodes.</summary>
    public ClusterMonitor? Cluster { get; }

    /// <summary>Whether the node is ready; null on clients.</summary>
    public NodeCondition? Condition { get; }

    /// <summary>The node's certificate; null without TLS.</summary>
    internal NodeCertificates? Certificates { get; }

    /// <summary>Ends once the node has stopped and its connections are closed: normally after
    /// <see cref="StopAsync"/>, with a <see cref="NodeFailedException"/> after a failure.</summary>
    public Task Completion { get; }

    /// <summary>Starts the node that a configuration describes.</summary>
    /// <param name="listener">The address of <paramref name="settings"/> where it is taken already; owned by
    /// the node, also when the start fails.</param>
    /// <exception cref="ConfigException">The files of the node's TLS cannot be used.</exception>
    /// <exception cref="AddressException">The node's address cannot be listened at.</exception>
    /// <exception cref="DataDirectoryException">The data directory may not be used.</exception>
    /// <exception cref="DiskFailureException">The disk failed while opening.</exception>
    public static RunningNode Start(
        NodeSettings settings, NodeServices services, PeerListener? listener = null)
    {
        try
        {
            var plan = NodePlan.Of(settings, services) with
            {
                Certificates = NodeCertificates.Of(settings, services.Time, services.Logger),
            };
            if (listener is null && settings.Listen is not null)
                listener = PeerListener.Bind(settings.Listen);
            return Start(plan, services with { Transport = services.Transport.For(settings) }, listener);
        }
        catch (ConfigException)
        {
            listener?.Dispose();
            throw;
        }
    }

    internal static RunningNode Start(NodePlan plan, NodeServices services, PeerListener? listener)
    {
        var mailbox = new ChannelMailbox<NodeInput>(services.Host.MailboxBound);
        var transport = new PeerTransport(new PeerTransportParts(
            plan.Node.Id, plan.Role, plan.Datacenter, plan.Topology, plan.Addresses, listener, mailbox,
            services.Transport.For(plan.Role), services.Metrics.Meter, services.Time, services.Logger)
        {
            Certificates = plan.Certificates,
        });
        try
        {
            return new RunningNode(plan, services, mailbox, transport);
        }
        catch
        {
            transport.Abort();
            listener?.Dispose();
            mailbox.Dispose();
            plan.Crashes?.Dispose();
            throw;
        }
    }

    /// <summary>Asks the node as a client of this process.</summary>
    public Task<ClientResponse> AskAsync(ClientRequest request, CancellationToken cancellation) =>
        _host.AskAsync(request, cancellation);

    /// <inheritdoc cref="NodeHost.DrainAsync"/>
    public Task DrainAsync(Duration within) => _host.DrainAsync(within);

    /// <summary>Lets the node say goodbye and ends it; how it ended is in <see cref="Completion"/>.</summary>
    public async Task StopAsync()
    {
        await _host.StopAsync();
        await Task.WhenAny(Completion);
    }

    /// <summary>Ends the node as a crash would: nothing more leaves it.</summary>
    public async Task CrashAsync()
    {
        _transport.Abort();
        await StopAsync();
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    private async Task FailWithTransportAsync()
    {
        try
        {
            await _transport.Failure;
        }
        catch (Exception e)
        {
            _host.Fail(e);
        }
    }

    private async Task EndAsync()
    {
        try
        {
            await _host.Completion;
        }
        finally
        {
            if (Condition is not null) _loads.Remove(Condition.Loads);
            await _transport.StopAsync();
            _mailbox.Dispose();
            ShellLog.NodeStopped(_logger, Id);
        }
    }
}
