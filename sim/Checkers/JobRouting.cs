using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Jobs go only to datacenters that they allow, and never to a less healthy one if a healthier one
/// is left. Spillover never goes to a less healthy one either. To avoid a slow datacenter, a job needs
/// another one that is as healthy and has free cores. A job starts in a preferred datacenter that has free
/// cores and is not degraded; without spillover, it waits there for cores. Every decision mentions all
/// datacenters, and excludes none without a reason.</summary>
public sealed class JobRouting() : Checker("routing", CheckerViews.Steps | CheckerViews.Sent)
{
    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.ReserveSlot reserve || !World.TryPlace(to, out var place)) return;
        RequireAllowed(reserve.Slot.Job, reserve.Spec, World.Places[place].Datacenter);
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (host.Place.Role != NodeRole.Gate) return;
        JobId? taken = null;
        var places = new List<string>();
        foreach (var effect in effects)
        {
            if (effect is not NodeEffect.Emit { Event: var told }) continue;
            if (told is TelemetryEvent.JobAccepted accepted)
            {
                Judge(host, taken, places);
                (taken, places) = (accepted.Job, []);
            }
            else if (told is TelemetryEvent.SlotAssigned { Slot.Epoch: 1 } assigned
                && assigned.Slot.Job == taken)
            {
                places.Add(assigned.Datacenter);
            }
        }

        Judge(host, taken, places);
    }

    /// <summary>Checks the routing decision of a new job.</summary>
    /// <param name="places">The datacenters of its first slots.</param>
    /// <param name="known">What the gate's file says; null for the whole cluster.</param>
    public void Judge(
        JobId job, JobSpec spec, RoutingDecision decision, IReadOnlyList<string> places,
        Topology? known = null)
    {
        JudgeRequest(job, spec, decision);
        JudgeRanking(job, spec, decision, known ?? World.Topology);
        foreach (var place in places) JudgePlace(job, spec, decision, place, places);
        Require(places.Distinct().Count() == places.Count && places.Count <= spec.Datacenters.Count,
            $"{job} wants {spec.Datacenters.Count} datacenters and gets {string.Join(", ", places)}");
        foreach (var spillover in decision.Spillovers) JudgeSpillover(job, decision, spillover);
        foreach (var detour in decision.Detours) JudgeDetour(job, decision, detour);
    }

    private void Judge(SimHost host, JobId? job, List<string> places)
    {
        if (job is not { } id || host.Node is not GateNode gate) return;
        if (gate.RoutingOf(id) is { } decision && gate.Ledger.TryGet(id, out var found))
            Judge(id, found.Spec, decision, places, host.Topology);
    }

    private void JudgeRequest(JobId job, JobSpec spec, RoutingDecision decision)
    {
        var (asked, choice) = (decision.Request, spec.Datacenters.AtStart());
        var isOfJob = asked.Count == choice.Count && asked.Only.SequenceEqual(choice.Only)
            && asked.Preferred.SequenceEqual(choice.Preferred);
        Require(isOfJob,
            $"{job} wants {choice.Count} of [{string.Join(", ", choice.Only)}]; what was decided about it is "
            + $"for {asked.Count} of [{string.Join(", ", asked.Only)}]");
    }

    private void JudgeRanking(JobId job, JobSpec spec, RoutingDecision decision, Topology topology)
    {
        var ranked = decision.Ranking.Select(score => score.Datacenter).ToList();
        var known = topology.Datacenters.Select(datacenter => datacenter.Name);
        var judged = ranked.Concat(decision.Excluded.Select(excluded => excluded.Datacenter));
        Require(judged.Order(StringComparer.Ordinal).SequenceEqual(known.Order(StringComparer.Ordinal)),
            $"for {job} {string.Join(", ", judged)} are ranked or excluded; there are "
            + $"{string.Join(", ", known)}");
        var primaries = Math.Min(spec.Datacenters.Count, ranked.Count);
        Require(decision.PrimaryCount == primaries,
            $"{job} has {decision.PrimaryCount} primaries; {primaries} are right");
        foreach (var name in ranked) RequireAllowed(job, spec, name);
        var atStart = spec with { Datacenters = spec.Datacenters.AtStart() };
        foreach (var excluded in decision.Excluded.Where(one => Allows(atStart, one.Datacenter)))
        {
            var there = CandidateOf(decision, excluded.Datacenter);
            Require(
                there.Capacity.Health == DatacenterHealth.Unhealthy || there.OpenCircuits == there.Managers,
                $"{job} may not go to {excluded.Datacenter}, where some manager answers: {excluded.Text}");
        }
    }

    private void JudgeDetour(JobId job, RoutingDecision decision, LatencyDetour detour)
    {
        if (IsRefused(decision, detour.Left, beside: detour.For)) return;
        var there = CandidateOf(decision, detour.For).Capacity;
        Require(there is { IsFresh: true, HasCores: true },
            $"{job} leaves {detour.Left} for its latencies, and waits for {there.EstimatedWait} "
            + $"in {detour.For}");
        Require(MayPrecede(decision, detour.For, detour.Left),
            $"{job} leaves {detour.Left} for its latencies, and {detour.For} is "
            + $"{BucketOf(decision, detour.For)}");
    }

    private void JudgePlace(
        JobId job, JobSpec spec, RoutingDecision decision, string place, IReadOnlyList<string> places)
    {
        RequireAllowed(job, spec, place);
        if (spec.Datacenters.Named.Contains(place)) return;
        var awaitsWorkers = spec.MaxWait is not null
            && CandidateOf(decision, place).HealthReason == HealthReason.NoWorker
            && decision.Ranking.All(score => places.Contains(score.Datacenter));
        Require(awaitsWorkers || decision.Ranking.Any(score => score.Datacenter == place),
            $"{job} goes to {place}, which is not in its ranking");
        foreach (var score in decision.Ranking)
        {
            if (places.Contains(score.Datacenter) || !IsLargeEnough(score.Datacenter, spec)) continue;
            Require(IsWanted(decision, place) || !IsWanted(decision, score.Datacenter),
                $"{job} goes to {place}; it prefers {score.Datacenter}, which can take it");
            Require(IsWanted(decision, place) || MayPrecede(decision, place, score.Datacenter),
                $"{job} goes to {place}, which is {BucketOf(decision, place)}; {score.Datacenter}, which is "
                + $"{BucketOf(decision, score.Datacenter)}, is not used");
        }
    }

    private void JudgeSpillover(JobId job, RoutingDecision decision, SpilloverDecision spillover)
    {
        if (!spillover.ShouldSpill) return;
        var (home, there) = (spillover.PrimaryDatacenter, spillover.SpilloverDatacenter!);
        Require(BucketOf(decision, there) <= BucketOf(decision, home),
            $"{job} spills from {home}, which is {BucketOf(decision, home)}, to {there}, which is "
            + $"{BucketOf(decision, there)}");
        var capacity = CandidateOf(decision, there).Capacity;
        Require(capacity.IsFresh, $"{job} spills to {there}, of which too little is known");
        Require(spillover.SpilloverWait is { } wait
            && (spillover.PrimaryWait is not { } left || wait * 2 <= left),
            $"{job} spills from {home} with a wait of {spillover.PrimaryWait} to {there} with "
            + $"{spillover.SpilloverWait}");
    }

    private void RequireAllowed(JobId job, JobSpec spec, string datacenter) =>
        Require(Allows(spec, datacenter),
            $"{job} is to go to {datacenter}; it may use {string.Join(", ", spec.Datacenters.Only)} only");

    private static bool Allows(JobSpec spec, string datacenter) =>
        spec.Datacenters.Only.Count == 0 || spec.Datacenters.Only.Contains(datacenter);

    /// <summary>Whether any worker there has enough cores for the largest workflow. Some may be down, so this
    /// is uncertain for workflows that need several.</summary>
    private bool IsLargeEnough(string datacenter, JobSpec spec) =>
        World.Plan.Topology.Datacenters.First(one => one.Name == datacenter).WorkerCores.Min()
        >= spec.Workflows.Max(workflow => workflow.Cores)
        && spec.Workflows.All(workflow => workflow.Part.Count == 1);

    private static bool HasCores(RoutingDecision decision, string datacenter) =>
        CandidateOf(decision, datacenter).Capacity is { IsFresh: true, HasCores: true };

    private bool IsWanted(RoutingDecision decision, string datacenter) =>
        decision.Request.Preferred.Contains(datacenter)
        && (HasCores(decision, datacenter) || !World.Plan.Options.Gate.Capacity.IsSpilloverEnabled)
        && BucketOf(decision, datacenter) < DatacenterHealth.Degraded
        && CandidateOf(decision, datacenter).Signals.Latency < SloRule.P95Degraded;

    /// <summary>A busy datacenter with free cores may go before one that latencies have made busy or
    /// worse.</summary>
    private static bool MayPrecede(RoutingDecision decision, string first, string second) =>
        BucketOf(decision, first) <= BucketOf(decision, second) || IsRefused(decision, second, beside: first)
        || (BucketOf(decision, first) == DatacenterHealth.Busy && HasCores(decision, first)
            && CandidateOf(decision, second).Signals.Latency != SloRule.None);

    /// <summary>A job waits rather than go where its target is proven to fail.</summary>
    private static bool IsRefused(RoutingDecision decision, string datacenter, string beside) =>
        CandidateOf(decision, datacenter).SlowTargets.Any(target => target.IsFailing)
        && !decision.Request.Preferred.Contains(datacenter)
        && (decision.Request.Preferred.Contains(beside)
            || !CandidateOf(decision, beside).SlowTargets.Any(target => target.IsFailing));

    private static DatacenterCandidate CandidateOf(RoutingDecision decision, string datacenter) =>
        decision.View.Datacenters.First(candidate => candidate.Name.Text == datacenter);

    /// <summary>Computed here from the gate's data, because the gate's own result is what is
    /// tested.</summary>
    private static DatacenterHealth BucketOf(RoutingDecision decision, string datacenter)
    {
        var candidate = CandidateOf(decision, datacenter);
        var health = candidate.Capacity.Health;
        return candidate.IsHealthStale && health < DatacenterHealth.Degraded
            ? DatacenterHealth.Degraded
            : health;
    }
}
