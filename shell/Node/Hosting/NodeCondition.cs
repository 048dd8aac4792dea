using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results.Series;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>Copies what probes and metrics want to know of a node, so that other threads can read
/// it.</summary>
/// <remarks>A probe then needs no place in the mailbox of a busy node.</remarks>
public sealed class NodeCondition(INode node)
{
    // Counting looks at every job.
    private static readonly Duration CountInterval = Duration.FromSeconds(1);

    // That looks at every worker, and managers report no more often.
    private static readonly Duration CertificatesInterval = Duration.FromSeconds(5);

    private volatile int _endingCertificates;
    private volatile IReadOnlyList<NodeCrash> _crashes = [];
    private volatile string? _whyNotReady;
    private volatile bool _diskHangs;
    private volatile bool _leads;
    private volatile int _waitingJobs;
    private volatile IReadOnlyList<(string Datacenter, int Cores)> _wantedCores = [];
    private volatile ShownLoads _loads = new(default, [], 0);
    private Instant _countAt = Instant.Zero;
    private Instant _certificatesAt = Instant.Zero;

    /// <inheritdoc cref="IServingNode.WhyNotReady"/>
    public string? WhyNotReady => _whyNotReady;

    /// <inheritdoc cref="IServingNode.DiskHangs"/>
    public bool DiskHangs => _diskHangs;

    /// <summary>Whether it is the leading manager of its datacenter.</summary>
    public bool Leads => _leads;

    /// <inheritdoc cref="GateNode.WaitingJobs"/>
    public int WaitingJobs => _waitingJobs;

    /// <inheritdoc cref="GateNode.CountWantedCores"/>
    public IReadOnlyList<(string Datacenter, int Cores)> WantedCores => _wantedCores;

    /// <inheritdoc cref="GateNode.ListCrashes"/>
    public IReadOnlyList<NodeCrash> Crashes => _crashes;

    /// <inheritdoc cref="GateNode.LoadsAt"/>
    public ShownLoads Loads() => _loads;

    /// <summary>How many managers and workers have told this gate of a certificate with a problem.</summary>
    public int EndingCertificates() => _endingCertificates;

    /// <summary>Is called on the node's thread after each step.</summary>
    public void Observe(Instant now)
    {
        _whyNotReady = (node as IServingNode)?.WhyNotReady(now);
        _diskHangs = node is IServingNode { DiskHangs: true };
        _leads = node is ManagerNode { Leads: true };
        if (node is not GateNode gate || now < _countAt) return;
        (_waitingJobs, _loads, _countAt) = (gate.WaitingJobs, gate.LoadsAt(now), now + CountInterval);
        _wantedCores = gate.CountWantedCores();
        if (now < _certificatesAt) return;
        _certificatesAt = now + CertificatesInterval;
        _crashes = gate.ListCrashes(now);
        _endingCertificates = gate.HeardNodes(now)
            .Count(one => one.Certificate is { } held && CertificateJson.ProblemOf(held) is not null);
    }
}
