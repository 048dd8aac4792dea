using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>An attempt is started at most once, by one boot of one worker. A tool that has sent its load
/// and failed is not started again.</summary>
public sealed class AttemptOnce() : Checker("attempt-once", CheckerViews.None)
{
    private static readonly Duration KnownWithin = Duration.FromSeconds(2);

    public override void OnProcessStarted(SimProcess process)
    {
        var all = World.Processes.Of(process.Attempt);
        Require(all.Count == 1, $"{process.Attempt} is started again: "
            + $"{string.Join(", ", all.Select(one => $"at {one.StartedAt} on {one.Host.Id}"))}");
        if (process.Workflow.Tool is null) return;

        var earlier = World.Processes.Of(process.Attempt with { Attempt = process.Attempt.Attempt - 1 });
        if (earlier is not [{ IsStopped: false, ExitCode: SimProcess.Failed, Load.Requests: > 0 } failed])
            return;

        // An outage can keep the managers from learning how it ended.
        Require(IsHit(Harm.Outages, failed.EndedAt, Scope.Around(failed.Host), failed.EndedAt + KnownWithin),
            $"{process.Attempt} repeats the load of a tool that has failed by itself");
    }
}
