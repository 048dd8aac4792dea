using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>The command of a token starts only if the operator allows commands. No other work is refused.
/// </summary>
public sealed class AllowedCommands() : Checker("allowed-commands", CheckerViews.Effects | CheckerViews.Sent)
{
    private const string Refusal = "this worker runs no commands";

    private readonly Dictionary<JobId, string> _names = [];

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobAccepted accepted })
            _names[accepted.Job] = accepted.Name;
    }

    public override void OnProcessStarted(SimProcess process)
    {
        if (process.Workflow.Kind == WorkflowKind.Http || process.Host.IsOtherBuild) return;
        Require(
            IsForbidden(process.Attempt.Slot.Job) != true,
            $"{process.Host.Id} starts the command of {process.Attempt}, which its operator has not allowed");
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.AttemptFinished finished) return;
        if (!finished.Outcome.Reason.StartsWith(Refusal, StringComparison.Ordinal)) return;
        Require(
            IsForbidden(finished.Attempt.Slot.Job) != false,
            $"{host.Id} refuses {finished.Attempt}, which it should run");
    }

    /// <summary>Null if no gate has told the job's name.</summary>
    private bool? IsForbidden(JobId job) =>
        _names.TryGetValue(job, out var name) ? HasForbiddenCommand(name) : null;
}
