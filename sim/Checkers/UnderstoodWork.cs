using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>No worker starts a workflow that is too new for its release.</summary>
/// <remarks>A gate cannot know the release of a manager that it has not heard. A job that it takes then may
/// fail there, with the name of a made-up file.</remarks>
public sealed class UnderstoodWork()
    : Checker("understood-work", CheckerViews.Received | CheckerViews.Effects)
{
    /// <summary>What such a worker reads in place of the steps.</summary>
    internal const string MadeUpFile = "this job needs a newer release on every node.csv";

    private readonly HashSet<(NodeId Gate, int Life, NodeId Manager)> _heard = [];
    private readonly HashSet<(JobId Job, string Datacenter)> _takenUnaware = [];

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is Message.ManagerHeartbeat && World.Plan.Build is not null)
            _heard.Add((host.Id, host.Life, from));
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is not NodeEffect.Emit { Event: TelemetryEvent.JobAccepted accepted }) return;
        var older = World.Hosts.Where(one => one is { IsOtherBuild: true, Place.Role: NodeRole.Manager });
        foreach (var manager in older.Where(one => !_heard.Contains((host.Id, host.Life, one.Id))))
            _takenUnaware.Add((accepted.Job, manager.Place.Datacenter));
    }

    public override void OnProcessStarted(SimProcess process) => Require(
        process.Workflow.Scenario?.Data is not [{ File: MadeUpFile }]
        || _takenUnaware.Contains((process.Attempt.Slot.Job, process.Host.Place.Datacenter)),
        $"{process.Host.Id} runs {process.Host.Build}, and starts {process.Attempt}, which it cannot read");
}
