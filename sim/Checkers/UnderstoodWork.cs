using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>No worker starts a workflow that is too new for its release.</summary>
public sealed class UnderstoodWork() : Checker("understood-work", CheckerViews.None)
{
    // What such a worker reads in place of the steps.
    private const string MadeUpFile = "this job needs a newer release on every node.csv";

    public override void OnProcessStarted(SimProcess process) => Require(
        process.Workflow.Scenario?.Data is not [{ File: MadeUpFile }],
        $"{process.Host.Id} runs {process.Host.Build}, and starts {process.Attempt}, which it cannot read");
}
