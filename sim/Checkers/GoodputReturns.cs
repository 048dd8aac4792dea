using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Some time after a surge, every job completes without a long wait, while the usual load goes
/// on.</summary>
public sealed class GoodputReturns() : Checker("goodput-returns", CheckerViews.None)
{
    public override void OnEnd()
    {
        if (World.Plan.Goodput is not { } goodput) return;
        foreach (var submit in World.Plan.Operations.OfType<PlannedOperation.Submit>())
        {
            if (submit.At < goodput.From) continue;
            var name = $"{submit.Job.Name}, submitted at {submit.At},";
            var job = World.Clients.Accepted.Values.FirstOrDefault(one => one.Spec.Name == submit.Job.Name);
            Require(job?.Ended is { State: JobState.Completed },
                $"{name} did not complete: {job?.Ended?.Reason ?? "it has no result"}");
            var took = job!.EndedAt - (Instant.Zero + submit.At);
            Require(took <= goodput.Within, $"{name} took {took}; {goodput.Within} are allowed");
        }
    }
}
