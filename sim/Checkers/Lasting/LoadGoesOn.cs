using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Checkers.Turns;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary>While a place exists where a job's load may run, it runs there within the promised time. A job
/// whose load is done ends, and one that has a place and retries does not fail.</summary>
/// <remarks>A place has idle cores for all work that waits, so the order of the queue does not matter.
/// </remarks>
public sealed class LoadGoesOn() : LastingChecker("load-goes-on", CheckerViews.Sent | CheckerViews.Effects)
{
    // Stands for the result of a slot.
    private const int Result = -1;

    private static readonly Duration LookEvery = Duration.FromSeconds(1);

    private SortedMap<(JobId Job, int Part, int Workflow), Instant> _hasPlaceSince = [];
    private readonly SortedKeys<AttemptKey> _tried = [];
    private readonly CrowdedSlots _crowded = new();
    private Instant _lookedAt = Instant.Zero;

    private IEnumerable<string> Datacenters => World.Topology.Datacenters.Select(one => one.Name);

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.SlotRefused refused })
            _crowded.OnRefused(refused, World);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.StartAttempt start) _tried.Add(start.Attempt);
        if (World.Now < _lookedAt + LookEvery || World.Now < SteadyFrom) return;

        _lookedAt = World.Now;
        var before = _hasPlaceSince;
        _hasPlaceSince = [];
        var jobs = OpenJobs().Where(job => job is { IsCancelling: false, AwaitsBefore: false }).ToList();
        if (jobs.Count == 0 || new WorkingPart(World) is not { Gates.Count: > 0 } working) return;
        if (HasOlderBuild(World.Now)) return;

        var slots = jobs.SelectMany(job => job.Parts, (job, slot) => (job, slot))
            .Where(one => one.slot.Outcome is null).ToList();
        var due = slots.SelectMany(one => DueLoad.In(one.job, one.slot, World)).ToList();
        var booked = slots.SelectMany(one => DueLoad.ListBooked(one.job, one.slot, World)).ToList();
        foreach (var load in due.Where(load => !HasForbiddenCommand(load.Job.Spec.Name)))
            if (PlaceFor(load, due, booked, working) is { } place)
                Demand(load.Job, load.Slot, load.Workflow, $"{load} does not run, and could in {place}");
        foreach (var (job, slot) in slots.Where(one => IsDone(one.job, one.slot, working)))
            Demand(job, slot, Result, $"{slot.KeyIn(job.Id)} has no result, and all its load is done");

        void Demand(LedgerJob job, LedgerSlot slot, int workflow, string what)
        {
            var key = (job.Id, slot.Moved?.Part ?? slot.Slot, workflow);
            var since = _hasPlaceSince[key] = before.GetValueOrDefault(key, World.Now);
            if (Excuses(job.Id, HasFailedWorkload(job.Id) && Excuse(Probe.ExcusedWorkloadFailed))) return;
            Require(World.Now <= DueAt(since), $"{what}; that is so since {since}");
        }
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: { State: JobState.Failed } job }) return;
        if (!ProcessesOf(job.Id).Any() || World.Faults.Lasting.Active.Count + Strikes.Count() == 0) return;
        // A short deadline may end it, which best-effort judges.
        if (job.Ended - job.Submitted >= World.Plan.Options.Gate.TermsOf(job.Spec).Deadline) return;
        // Places that have come back since were none when its load failed.
        var hasHealed = World.Faults.Lasting.Active.Count == 0 && World.Plan.Faults.Any(one => one.IsLasting);
        var hasExcuse = (HasFailedWorkload(job.Id) && Excuse(Probe.ExcusedWorkloadFailed))
            || (!HasRetriesFor(job.Spec) && Excuse(Probe.ExcusedNoRetryLeft))
            || ((HasStorm || hasHealed) && Excuse(Probe.ExcusedByFault));
        if (Excuses(job.Id, hasExcuse)) return;

        var working = new WorkingPart(World);
        // A part that has moved waits for cores only as long as a new job.
        var mayWait = job.Ended - job.Submitted < job.Spec.MaxWait.GetValueOrDefault(
            World.Plan.Options.Gate.Capacity.JobMaxWait);
        var needs = Need.List(job.Spec.Workflows);
        var isPlaced = job.Spec.Datacenters.MovesOnLoss
            ? Datacenters.Any(name =>
                Fits(job.Spec, name, working) && (mayWait || Need.Fit(needs, working.IdleIn(name))))
            : job.Slots.All(slot => Fits(job.Spec, slot.Datacenter, working));
        Require(!isPlaced, $"{job.Id} has failed, although its load had a place: {job.Reason}");
    }

    /// <summary>A move takes one retry. A job that stays needs one for each workflow, and may lose track of
    /// its rows.</summary>
    private bool HasRetriesFor(JobSpec job)
    {
        var terms = World.Plan.Options.Gate.TermsOf(job);
        var losses = Strikes.Sum(strike =>
            strike.Any(fault => fault is PlannedFault.StaysDown { How: Outage.Restarting }) ? 3 : 1);
        return terms.RetryBudget >= losses * job.Workflows.Count * job.Datacenters.Count
            && terms.RetryBudgetPerWorkflow >= losses && job.Workflows.All(one => one.UniqueRows is null)
            || (job.Datacenters.MovesOnLoss && terms.RetryBudget >= losses * job.Datacenters.Count
                && (losses == 1
                    || terms.RetryBudget >= losses * job.Workflows.Count * job.Datacenters.Count));
    }

    private string? PlaceFor(DueLoad load, List<DueLoad> due, List<Need> booked, WorkingPart working)
    {
        var (job, own) = (load.Job, load.Slot.Datacenter);
        List<Need> all = [.. due.Select(one => one.Need).OrderByDescending(need => need.Cores)];
        if (!load.IsStarted) return PlaceToStart(load, all, booked, working);
        if (!load.MayRetry() && !load.MayMove && WasTried(load) && Excuse(Probe.ExcusedNoRetryLeft))
            return null;
        if (OutlastsEachLeader(load) && Excuse(Probe.ExcusedByFault)) return null;
        if (Need.Fit(all, working.IdleIn(own))) return own;

        // Work that was not lost waits its turn, while its datacenter is large enough.
        if (!load.MayMove || (!load.HasRun && load.Need.FitsOn(working.SizesIn(own)))) return null;

        all = [.. all.Concat(job.Spec.Workflows.Select(Need.Of)).OrderByDescending(need => need.Cores)];
        return Datacenters.FirstOrDefault(
            name => Fits(job.Spec, name, working) && Need.Fit(all, working.IdleIn(name)));
    }

    /// <summary>The slots of a job start together, each in a datacenter of its own.</summary>
    private string? PlaceToStart(DueLoad load, List<Need> all, List<Need> booked, WorkingPart working)
    {
        var (job, slot) = (load.Job, load.Slot);
        // Before steps go where the load of their job can run.
        var awaiting = OpenJobs().FirstOrDefault(one => one.Id == job.Parent && one.AwaitsBefore) ?? job;
        var places = Datacenters
            .Where(name => Fits(job.Spec, name, working) && Fits(awaiting.Spec, name, working)).ToList();
        var rivals = job.RivalsOf(slot).Where(one => one.Stage < SlotStage.Starting).ToList();
        places.RemoveAll(name => job.RivalsOf(slot).Except(rivals).Any(one => one.Datacenter == name));

        // A slot may wait its turn in a datacenter that works.
        if (!places.TrueForAll(HasRoom)) return null;
        places.RemoveAll(name => _crowded.KeepsOut(job.Id, name, World.Now));
        if (slot.Moved is not null) return places.FirstOrDefault();

        var homes = rivals.Select(
            one => job.Spec.Datacenters.Shares.ElementAtOrDefault(one.Slot)?.Datacenter);
        return places.Count >= rivals.Count && homes.OfType<string>().All(places.Contains)
            ? string.Join(" and ", places)
            : null;

        bool HasRoom(string name) =>
            Need.Fit([.. all.Concat(booked).OrderByDescending(need => need.Cores)], working.IdleIn(name))
            && new SpareCores(working.SizesIn(name), working.IdleIn(name)).FitBeside(booked, all);
    }

    /// <summary>Whether its worker stays silent, and no leader lives until that worker's lease is over.
    /// </summary>
    private bool OutlastsEachLeader(DueLoad load)
    {
        var down = World.Faults.Lasting.Active.OfType<PlannedFault.StaysDown>().ToList();
        var worker = DueLoad.LastOf(load.Job, load.Slot, World)[load.Workflow]?.Host.Id.Name;
        return down.Exists(one => one.Node == worker && one.How != Outage.Restarting)
            && World.Topology.Datacenter(load.Slot.Datacenter)!.Managers.All(manager => down.Exists(one =>
                one.Node == manager.Name && one.How == Outage.Restarting
                && one.UpFor < World.Plan.Options.Manager.DeadAfterTakeover));
    }

    // An attempt can be lost before its process starts.
    private bool WasTried(DueLoad load) =>
        load.HasRun || _tried.Contains(new AttemptKey(load.Slot.KeyIn(load.Job.Id), load.Workflow, 1));

    private bool IsDone(LedgerJob job, LedgerSlot slot, WorkingPart working) =>
        slot.Stage == SlotStage.Starting && working.Reaches(slot.Datacenter)
        && DueLoad.LastOf(job, slot, World).All(last => last is { ExitCode: 0 } && working.Has(last.Host));

    private static bool Fits(JobSpec job, string datacenter, WorkingPart working) =>
        (job.Datacenters.Only.Count == 0 || job.Datacenters.Only.Contains(datacenter))
        && job.Workflows.All(workflow => Need.Of(workflow).FitsOn(working.SizesIn(datacenter)));
}
