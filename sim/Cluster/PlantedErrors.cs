using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Plants an internal error in a node's steps, and keeps its crash reports.</summary>
internal sealed class PlantedErrors(World world, SimHost host, Outbox<NodeEffect> outbox)
{
    private readonly List<PlantedCrash> _crashes = [];
    private readonly List<(Instant At, JobId? Blamed)> _reports = [];

    /// <summary>When the planted error has stopped this node.</summary>
    public IReadOnlyList<PlantedCrash> Crashes => _crashes;

    public void Plant(PlannedFault.PlantedError error)
    {
        if (host.Place.Role == NodeRole.Client) return;
        outbox.Emitting = effect =>
        {
            var (deed, id) = Describe(effect);
            if (deed != error.Deed || id is not { } job) return;
            if (FindRoot(job) is { } root && root.Spec.Name == error.Job)
                throw new PlantedException(error, job, root.Id);
        };
    }

    private (string Deed, JobId? Job) Describe(NodeEffect effect) => effect switch
    {
        // Only a leader makes a status. Other gates pass it on.
        NodeEffect.Send { Message: Message.ClientAnswer { Response: ClientResponse.Status { Job: var job } } }
            when host.UnfinishedInput is not NodeInput.Received { Message: Message.ClientAnswer }
                && !job.IsTerminal =>
            (nameof(ClientResponse.Status), job.Id),
        NodeEffect.Send send => (send.Message.GetType().Name, Subjects.FindJob(effect)),
        _ => (effect.GetType().Name, Subjects.FindJob(effect)),
    };

    private LedgerJob? FindRoot(JobId id) => world.Hosts.Select(one => one.Node).OfType<GateNode>()
        .Select(gate => gate.Ledger.TryGet(id, out var job) ? gate.Ledger.RootOf(job) : null)
        .FirstOrDefault(job => job is not null);

    public void Record(PlantedException error)
    {
        world.Coverage.Fired(FaultFamily.Crash);
        var blamed = JobScope.FindJob(error);
        if (error.Fault.FollowsAnother && _reports.Count == 0) _reports.Add((world.Now, null));
        _reports.Add((world.Now, blamed));
        _crashes.Add(new PlantedCrash(world.Now, error.Job, error.Root, blamed));
        world.Faults.Hits.AddOutage(host.Place, host.Place, world.Now + error.Fault.Restart);
    }

    public List<NodeCrash> ReadReports() =>
        _reports.ConvertAll(report => new NodeCrash(report.Blamed, "a planted error", world.Now - report.At));

    public sealed class PlantedException(PlannedFault.PlantedError fault, JobId job, JobId root) : Exception
    {
        public PlannedFault.PlantedError Fault => fault;

        public JobId Job => job;

        public JobId Root => root;
    }
}

/// <param name="Job">The job that the error was in. It may be the child of <paramref name="Root"/>.</param>
/// <param name="Blamed">The job that the node has named.</param>
internal sealed record PlantedCrash(Instant At, JobId Job, JobId Root, JobId? Blamed);
