using System.Diagnostics;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Steps the <see cref="RetryBudgetGate"/>, and carries out its effects.</summary>
[Fingerprinted]
internal sealed partial class JobRetries(
    JobLedger jobs, NodeReplicas replicas, JobWorks works, SlotLosses losses)
{
    private readonly RetryBudgetGate _machine = new(jobs);
    private readonly Outbox<BudgetEffect> _effects = new();

    public int Proposed => _machine.Proposed;

    /// <inheritdoc cref="RetryBudgetGate.ProposedFor"/>
    public int ProposedFor(JobId job) => _machine.ProposedFor(job);

    public NodeVerdict Step(BudgetInput input, Turn turn)
    {
        _effects.Clear();
        var verdict = _machine.Step(input, turn.Now, _effects) switch
        {
            BudgetVerdict.Accepted => NodeVerdict.Accepted,
            BudgetVerdict.Duplicate => NodeVerdict.Duplicate,
            BudgetVerdict.Denied => NodeVerdict.Refused,
            BudgetVerdict.Waiting or BudgetVerdict.Moving => NodeVerdict.Unready,
            BudgetVerdict.Late => NodeVerdict.Stale,
        };
        foreach (var effect in _effects)
        {
            switch (effect)
            {
                case BudgetEffect.Answer(var manager, var next, var decision, var left):
                    var fence = replicas.FenceOf(next.Slot.Job.Group);
                    turn.Send(manager, new Message.RetryAnswered(next, fence, decision, left));
                    break;
                case BudgetEffect.StopPart(var manager, var slot):
                    losses.Stop(manager, slot, turn);
                    break;
                case BudgetEffect.ProposeCount(var next):
                    if (works.Propose(next.Slot.Job, new JobCommand.RetryCounted(next), turn)) break;
                    _machine.Step(new BudgetInput.NotProposed(next), turn.Now, _effects);
                    return NodeVerdict.Overloaded;
                default:
                    throw new UnreachableException($"unhandled {effect}");
            }
        }

        return verdict;
    }

    public void CheckInvariants() => _machine.CheckInvariants();
}
