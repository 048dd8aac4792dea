using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Crowds;

/// <summary>What the real nodes made of a <see cref="CrowdPlan"/>.</summary>
/// <param name="Turns">Oldest first.</param>
/// <param name="Moves">For each slot, how often it was given to a datacenter again.</param>
public sealed record CrowdRun(IReadOnlyList<CrowdTurn> Turns, IReadOnlyList<int> Moves, ToldWaits Waits)
{
    /// <summary>Runs until all work is done. It measures and has no rules, so that it can also show what a
    /// bad scheduler costs.</summary>
    /// <exception cref="CheckFailedException">A node failed, or not all work ran.</exception>
    public static CrowdRun Of(Plan plan)
    {
        var submissions = plan.Operations.Cast<PlannedOperation.Submit>().ToList();
        var parts = submissions.Sum(submit => submit.Job.Datacenters * submit.Job.Workflows[0].Workers);
        var waits = new ToldWaits();
        var world = new World(plan, [waits]);
        while (world.Processes.StartedCount < parts || world.Processes.RunningCount > 0)
        {
            if (world.Now > Instant.Zero + plan.FaultsEnd)
                throw new CheckFailedException(
                    "liveness",
                    $"at {world.Now}: {world.Processes.StartedCount} of {parts} workloads started");
            world.RunUntil(world.Now + Duration.FromSeconds(1));
        }

        var ids = world.Clients.Accepted.Values.ToDictionary(job => job.Spec.Name, job => job.Id);
        var (turns, moves) = (new List<CrowdTurn>(), new List<int>());
        foreach (var submit in submissions)
        {
            var slots = plan.Topology.Datacenters
                .Select(datacenter => world.Processes.Of(ids[submit.Job.Name], datacenter.Name))
                .Where(processes => processes.Count > 0).ToList();
            turns.Add(TurnOf(submit, slots));
            moves.AddRange(slots.Select(processes => processes[0].Attempt.Slot.Epoch - 1));
        }

        return new CrowdRun(turns, moves, waits);
    }

    private static CrowdTurn TurnOf(PlannedOperation.Submit submit, List<IReadOnlyList<SimProcess>> slots)
    {
        var job = new CrowdJob(
            Instant.Zero + submit.At, submit.Job.Only, submit.Job.Workflows[0].Cores,
            [.. slots.Select(parts => parts.Select(part => part.EndedAt - part.StartedAt).ToList())]);
        var all = slots.SelectMany(parts => parts).ToList();
        return new CrowdTurn(job, all.Max(part => part.StartedAt), all.Max(part => part.EndedAt));
    }
}
