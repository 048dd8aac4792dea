using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A worker that is asked to stop gives up its long http loads within 2 s, and that costs no retry.
/// Demanded unless another fault hits the workload.</summary>
public sealed class QuickHandover() : Checker("quick-handover", CheckerViews.Steps | CheckerViews.Effects)
{
    private static readonly Duration Within = Duration.FromSeconds(2);

    private readonly SortedMap<AttemptKey, Instant> _askedAt = [];

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is not NodeInput.StopAsked asked || asked.Within < Within) return;
        foreach (var process in World.Processes.RunningOn(host.Place.Index))
        {
            var isLong = process.StartedAt + process.Workflow.Duration > World.Now + asked.Within;
            var isWell = process is { IsStopped: false, Behaviour.Fate: WorkloadFate.Completes };
            if (isLong && isWell && process.Workflow is { Kind: WorkflowKind.Http, RestartsOnRetry: false })
                _askedAt.TryAdd(process.Attempt, World.Now);
        }
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (_askedAt.TryGetValue(process.Attempt, out var at))
            Require(Excuses(process.Attempt.Slot.Job, IsExcused(process)) || World.Now - at <= Within,
                $"{process.Attempt} ends now; its worker was asked to stop at {at}");
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is not NodeEffect.Emit { Event: TelemetryEvent.RetryGranted { Attempt: var next } })
            return;

        var last = next with { Attempt = next.Attempt - 1 };
        Require(!_askedAt.ContainsKey(last) || IsExcused(World.Processes.Of(last)[^1]),
            $"{next} costs a retry, although it follows a worker that was asked to stop");
    }

    /// <summary>Whether anything else has hit the worker or its managers.</summary>
    private bool IsExcused(SimProcess process) => HasOlderBuild(process.StartedAt)
        || IsHitBesidesStop(Harm.Outages, process.StartedAt, process.Host, World.Now);
}
