using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Clients;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Notes the situations that a profile, a suite or a test exists for. It checks no rule.</summary>
public sealed class Situations()
    : Checker("situations", CheckerViews.Steps | CheckerViews.Sent | CheckerViews.Effects)
{
    private readonly SortedMap<(string Home, int Group), long> _views = [];
    private readonly HashSet<SimHost> _lostDisks = [];
    private readonly HashSet<SimHost> _ranOtherBuild = [];

    public override bool IsRule => false;

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (host.IsOtherBuild) _ranOtherBuild.Add(host);
        else if (_ranOtherBuild.Remove(host)) Met(Probe.NodeUpgraded);
        if (host.Errors.Crashes.Count > 0) Met(Probe.NodeStartedAfterPlantedError);
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is NodeInput.Started && host.IsDiskLost) _lostDisks.Add(host);
        if (_lostDisks.Contains(host) && host.IsWhole && _lostDisks.Remove(host)) Met(Probe.LostDiskMadeGood);
        if (verdict == NodeVerdict.Overloaded && World.Plan.Options.Has(FaultFamily.TightLimits)
            && effects.Effects.Any(IsRefusalAtLimit))
            World.Coverage.Fired(FaultFamily.TightLimits);
        if (input is NodeInput.Received { Message: Message.SlotHeld }
            && effects.Effects.Any(effect => effect is NodeEffect.Send { Message: Message.CancelSlot }))
            Met(Probe.SlotWithdrawnOnContact);
    }

    public override void OnSent(SimHost host, NodeId to, Message message) => Met(message switch
    {
        Message.StartAttempt { Attempt.Attempt: > 1 } => Probe.AttemptRetried,
        Message.ManagerHeartbeat { QueuedWorkflows: > 0 } => Probe.WorkflowQueuedForCores,
        Message.ClientAnswer { Response: ClientResponse.Pending } => Probe.KeyPending,
        Message.SlotProgressed told
            when told.Workflows.Any(workflow => workflow.Wait?.For == WaitReason.Contact) =>
            Probe.StartHeldBackWithoutContact,
        _ => null,
    });

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.UseFile { Order: FileEffect.WritePiece { File.IsArchive: true } })
            Met(Probe.EndedJobsArchived);
        if (effect is NodeEffect.Emit { Event: var told }) Met(FindSituation(host, told));
    }

    public override void OnProcessStarted(SimProcess process)
    {
        if (process.Workflow.Files.Count > 0) Met(Probe.WorkloadGotFiles);
        if (process.Workflow.IsAfter) Met(Probe.AfterStepsRan);
        var earlier = process.Attempt with { Attempt = process.Attempt.Attempt - 1 };
        if (World.Processes.Of(earlier) is [{ Fault: "the worker died" }, ..])
            Met(Probe.RetryAfterLostWorker);
        if (World.Plan.Build is null) return;
        var builds = World.Hosts.Where(host => host.IsRunning && host.Place.HasDisk)
            .DistinctBy(host => host.IsOtherBuild);
        if (builds.Count() == 2) Met(Probe.WorkloadStartedInMixedCluster);
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (process.Machine is not null) Met(Probe.LoadMachineRan);
    }

    public override void OnStopped(MassCancelRun run) => Met(Probe.ManyJobsCancelled);

    public override void OnDetectedStop() => Met(Probe.LedgerStoppedForGood);

    // Nodes also turn requests away while they stop or have no leader.
    private static bool IsRefusalAtLimit(NodeEffect effect) => effect switch
    {
        NodeEffect.Reply { Response: ClientResponse.Unavailable } => true,
        NodeEffect.Send { Message: Message.ClientAnswer { Response: ClientResponse.Unavailable answer } } =>
            answer.Reason.Contains("open", StringComparison.Ordinal),
        _ => false,
    };

    private static bool HasExpired(SimHost host, JobId id) => host.Node is GateNode gate
        && gate.Ledger.TryGet(id, out var job) && job.Completion == CompletionReason.DeadlineExpired;

    private Probe? FindSituation(SimHost host, TelemetryEvent told) => told switch
    {
        TelemetryEvent.GroupLed { IsLed: true } led when IsLaterView(host, led) => Probe.ViewChanged,
        TelemetryEvent.MemberSuspected => Probe.MemberSuspected,
        TelemetryEvent.MemberReturned => Probe.MemberReturned,
        TelemetryEvent.MemberPressed pressed =>
            pressed.IsPressed ? Probe.MemberPressed : Probe.MemberRelieved,
        TelemetryEvent.RetryBudgetExhausted { Reason: "job_budget_exhausted" } => Probe.JobBudgetExhausted,
        TelemetryEvent.JobEnded ended when HasExpired(host, ended.Job) => Probe.DeadlineReached,
        TelemetryEvent.JobRouted { Spilled.Count: > 0 } => Probe.SpilledOver,
        _ => null,
    };

    private bool IsLaterView(SimHost host, TelemetryEvent.GroupLed led)
    {
        var group = (host.Place.Datacenter, led.Group);
        var isLater = _views.TryGetValue(group, out var last) && last < led.View;
        _views[group] = led.View;
        return isLater;
    }

    private void Met(Probe? probe)
    {
        if (probe is { } met) World.Coverage.Sometimes(met);
    }
}
