using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>Runs a world until its rebuild, and then a second one with the data of the first.</summary>
internal static class RebuiltRun
{
    private static readonly Instant DecidedAt = Instant.Zero + Duration.FromSeconds(15);

    public static void Run(World old, PlannedRebuild planned)
    {
        var rebuild = new ClusterRebuild(old, planned);
        rebuild.RunAndStop();
        old.Trace?.OnNote(old.Now, $"a new cluster starts, and its time begins at 0: {planned}");

        var rule = new RebuildKeepsJobs(old, Instant.Zero + planned.BackupAt ?? old.Now);
        var next = new World(
            rebuild.PlanNext(), [rule, .. AllCheckers.CreateForRebuilt()],
            trace: old.Trace as ClusterWatcher);
        var held = rebuild.Prepare(next);
        foreach (var job in rule.Kept) next.Clients.Adopt(job);
        next.RunUntil(DecidedAt);
        foreach (var (index, job) in held.Index())
            next.Clients.Ask(index % 3 == 2 ? new ClientRequest.CancelJob(
                job) : new ClientRequest.GetJob(job) { Resumes = true });
        next.Run();

        next.Coverage.Sometimes(planned.BackupAt is null ? Probe.ClusterResized : Probe.ClusterRestored);
        next.Checks.CountUses();
        old.Coverage.Add(next.Coverage);
        old.Scheduler.Mix(next.Scheduler.Hash);
    }
}
