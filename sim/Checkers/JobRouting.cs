using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Jobs go only to datacenters that they allow. Among those that answer and have the workers, a job
/// keeps out of findings, takes its preferred datacenter unless another saves enough of a long wait, and else
/// takes the shortest wait. Every decision mentions all datacenters, and excludes none without a reason.
/// </summary>
/// <remarks>It takes the gate's view as given. <see cref="Beliefs.RightBeliefs"/> judges that.</remarks>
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
        var ranked = decision.Ranking.Select(one => one.Name).ToList();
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

    private void JudgePlace(
        JobId job, JobSpec spec, RoutingDecision decision, string place, IReadOnlyList<string> places)
    {
        RequireAllowed(job, spec, place);
        if (spec.Datacenters.Named.Contains(place)) return;
        var chosen = CandidateOf(decision, place);
        var ranked = decision.Ranking.Select(one => one.Candidate).ToList();
        var awaitsWorkers = spec.MaxWait is not null && chosen.HealthReason == HealthReason.NoWorker
            && ranked.TrueForAll(one => places.Contains(one.Name.Text));
        Require(
            awaitsWorkers || ranked.Contains(chosen), $"{job} goes to {place}, which is not in its ranking");

        foreach (var other in ranked.Where(one => !places.Contains(one.Name.Text) && IsUsable(one, spec)))
        {
            var error = FindError(spec, chosen, other);
            Require(error is null, $"{job} goes to {place}, and not to {other.Name.Text}, although {error}");
        }
    }

    /// <param name="other">It could run the job.</param>
    private string? FindError(JobSpec spec, DatacenterCandidate chosen, DatacenterCandidate other)
    {
        var config = World.Plan.Options.Gate.Capacity;
        var (wait, otherWait) = (GetWaitMs(chosen), GetWaitMs(other));
        if (IsKeptOut(chosen, spec)) return "a finding applies to it there";
        if (!chosen.IsReady || chosen.IsTooSmall || chosen.MissingTool is not null)
            return "only the other can run it now";
        if (Prefers(spec, chosen) == Prefers(spec, other))
        {
            var isNear = other.RttMs <= chosen.RttMs || spec.Datacenters.Preferred.Count == 0;
            return otherWait < wait && isNear ? "the wait is shorter in the other" : null;
        }

        var (home, there) = Prefers(spec, chosen) ? (chosen, other) : (other, chosen);
        var homeWait = GetWaitMs(home);
        var savesEnough = GetWaitMs(there) < homeWait && (double.IsInfinity(homeWait)
            || (homeWait - GetWaitMs(there)) / homeWait >= config.MinImprovementRatio);
        var mustLeave =
            config.IsSpilloverEnabled && homeWait > config.MaxWait.Nanoseconds / 1e6 && savesEnough
            && there.RttMs - home.RttMs <= config.MaxLatencyPenaltyMs;
        if (mustLeave == (there == chosen)) return null;
        return mustLeave ? "the other saves enough of a long wait" : "it prefers the other";
    }

    private bool IsUsable(DatacenterCandidate candidate, JobSpec spec) =>
        candidate is { IsReady: true, IsTooSmall: false, MissingTool: null } && !IsKeptOut(candidate, spec)
        && IsLargeEnough(candidate.Name.Text, spec);

    private static bool IsKeptOut(DatacenterCandidate candidate, JobSpec spec) => !Prefers(spec, candidate)
        && candidate.Findings.Any(finding => finding.TrialIn > Duration.Zero || GetWaitMs(candidate) > 0);

    private static bool Prefers(JobSpec spec, DatacenterCandidate candidate) =>
        spec.Datacenters.AtStart().Preferred.Contains(candidate.Name.Text);

    private static double GetWaitMs(DatacenterCandidate candidate) =>
        candidate.Capacity.EstimatedWait?.Nanoseconds / 1e6 ?? double.PositiveInfinity;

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

    private static DatacenterCandidate CandidateOf(RoutingDecision decision, string datacenter) =>
        decision.View.Datacenters.First(candidate => candidate.Name.Text == datacenter);
}
