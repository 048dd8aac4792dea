using System.Diagnostics;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Checkers.Coverage;

/// <summary>Records situations of retry budgets and best effort. Checks no rule.</summary>
public sealed class ReliabilitySituations() : SituationCounter(
    "reliability-situations", CheckerViews.Steps | CheckerViews.Effects)
{
    // Events this close to a job's end count as a race.
    private static readonly Duration Close = Duration.FromMilliseconds(250);

    // Grants by attempt and last results by job, with the process that made or proposed them.
    private readonly SortedMap<AttemptKey, (NodeId Node, int Life)> _granted = [];
    private readonly SortedMap<JobId, (NodeId Node, int Life)> _lastResults = [];
    private readonly SortedMap<JobId, Instant> _cancelled = [];
    private readonly SortedMap<JobId, (Instant At, bool IsByDeadline)> _ended = [];
    private readonly SortedKeys<AttemptKey> _answered = [];

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (host.Node is null) return;
        if (Decision.LastResultIn(host.Node, input, verdict) is { } job)
            _lastResults.TryAdd(job, (host.Id, host.Life));
        foreach (var effect in effects)
            if (effect is NodeEffect.Send { Message: var message }) OnSending(host, input, message);
    }

    private void OnSending(SimHost host, NodeInput input, Message message)
    {
        if (message is Message.RetryAnswered { Decision: RetryDecision.Granted } answered
            && !_answered.Add(answered.Attempt))
            Met(Probe.RetryAnsweredAgain);
        if (message is Message.RetryAsked && IsCutOff(host.Place.Datacenter))
            Met(Probe.RetryAskedWhileCutOff);
        if (message is Message.SlotProgressed progressed
            && progressed.Workflows.Any(workflow => workflow.Wait?.For == WaitReason.Contact))
            Met(Probe.StartHeldBackWithoutContact);
        if (message is Message.CancelSlot && input is NodeInput.Received { Message: Message.SlotHeld })
            Met(Probe.SlotWithdrawnOnContact);
    }

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is not ClientRequest.CancelJob cancel) return;
        _cancelled[cancel.Job] = World.Now;
        if (_ended.TryGetValue(cancel.Job, out var end) && World.Now <= end.At + Close)
            Met(Probe.CancelRacedTheEnd);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is not NodeEffect.Emit { Event: var told }) return;
        switch (told)
        {
            case TelemetryEvent.RetryGranted granted:
                OnGranted(host, granted);
                break;
            case TelemetryEvent.AttemptStarted started when host.Node is ManagerNode:
                if (_granted.Remove(started.Attempt, out var by) && by != (host.Id, host.Life))
                    Met(Probe.ManagerChangedBetweenGrantAndStart);
                break;
            case TelemetryEvent.RetryBudgetExhausted { Reason: "job_budget_exhausted" }:
                Met(Probe.JobBudgetExhausted);
                break;
            case TelemetryEvent.RetryBudgetExhausted:
                Met(Probe.WorkflowBudgetExhausted);
                break;
            case TelemetryEvent.JobEnded ended:
                OnEnded(host, ended.Job);
                break;
            case TelemetryEvent.LateResult late:
                OnLate(late);
                break;
            default:
                break;
        }
    }

    private void OnGranted(SimHost host, TelemetryEvent.RetryGranted granted)
    {
        _granted.TryAdd(granted.Attempt, (host.Id, host.Life));
        var last = granted.Attempt with { Attempt = granted.Attempt.Attempt - 1 };
        if (World.Processes.Of(last) is [{ Fault: "the worker died" }, ..]) Met(Probe.RetryAfterLostWorker);
    }

    private void OnEnded(SimHost host, JobId id)
    {
        if (_lastResults.TryGetValue(id, out var by) && by != (host.Id, host.Life))
            Met(Probe.GateChangedBetweenLastResultAndEnd);
        if (_cancelled.TryGetValue(id, out var cancelled) && World.Now <= cancelled + Close)
            Met(Probe.CancelRacedTheEnd);
        if (host.Node is not GateNode gate || !gate.Ledger.TryGet(id, out var job)) return;
        if (job.Spec.BestEffort is not { Enabled: true }) return;
        if (job.Completion == CompletionReason.Waiting) return;
        var isByDeadline = job.Terms.Deadline is { } deadline && job.Ended >= job.Submitted + deadline;
        _ended.TryAdd(id, (World.Now, isByDeadline));
        if (isByDeadline) Met(Probe.DeadlineReached);
        Met(job.Completion switch
        {
            CompletionReason.AllDcsReported => Probe.AllDatacentersReported,
            CompletionReason.MinDcsReached => Probe.EnoughDatacentersReported,
            CompletionReason.MinDcsUnreachable => Probe.TooFewDatacentersLeft,
            CompletionReason.DeadlineExpired => Probe.DeadlineReached,
            _ => throw new UnreachableException($"unhandled {job.Completion}"),
        });
        var due = job.Submitted + (job.Terms.Deadline ?? Duration.Zero);
        if (!isByDeadline && job.Ended!.Value + Close >= due) Met(Probe.ResultRacedTheDeadline);
    }

    private void OnLate(TelemetryEvent.LateResult late)
    {
        Met(late.IsMerged ? Probe.LateResultMerged : Probe.LateResultDropped);
        if (_ended.TryGetValue(late.Slot.Job, out var end) && end.IsByDeadline && World.Now <= end.At + Close)
            Met(Probe.ResultRacedTheDeadline);
    }

    /// <summary>Whether no manager of the datacenter can reach a gate, or the other way round.</summary>
    private bool IsCutOff(string datacenter) => World.Hosts
        .Where(host => host.Place.Role == NodeRole.Manager && host.Place.Datacenter == datacenter)
        .All(manager => World.Hosts
            .Where(host => host.Place.Role == NodeRole.Gate)
            .All(gate => World.Network.IsBlocked(manager.Place.Index, gate.Place.Index)
                || World.Network.IsBlocked(gate.Place.Index, manager.Place.Index)));

    private void Met(Probe probe) => World.Coverage.Sometimes(probe);
}
