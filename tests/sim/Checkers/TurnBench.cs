using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Checkers;

/// <summary>A healthy cluster in which the test is the scheduler. Each datacenter has one worker of 4
/// cores.</summary>
internal sealed class TurnBench
{
    public const string A = "dc-a";
    public const string B = "dc-b";

    private static readonly Plan Cluster = CalmPlan.Smallest with
    {
        Topology = new PlanTopology(
            1, 1, [new PlanDatacenter(A, 1, [4]), new PlanDatacenter(B, 1, [4])], Clients: 1),
        FaultsEnd = Duration.FromMinutes(10),
    };

    private readonly CheckerBench _bench;
    private int _jobs;

    public TurnBench(Checker checker) => _bench = new CheckerBench(checker, Cluster).Run(seconds: 10);

    private WallTime Now => _bench.Host(CheckerBench.Gate).Clock.WallAt(_bench.World.Now);

    /// <summary>Submits a job. It has one slot in each of the datacenters, and waits there.</summary>
    public Job Submit(int cores, int seconds, params string[] datacenters)
    {
        var work = CheckerBench.Workflow(cores) with { Duration = Duration.FromSeconds(seconds) };
        var spec = CheckerBench.Spec(datacenters.Length) with { Workflows = [work] };
        var job = new Job(new JobId(0, ++_jobs), spec, Now, datacenters);
        for (var slot = 0; slot < datacenters.Length; slot++) Reserve(job, slot);
        _bench.Nodes.RunFor(Duration.FromMilliseconds(10));
        return job;
    }

    /// <summary>Starts the job's first slot.</summary>
    public void Start(Job job)
    {
        var worker = $"{job.Datacenters[0]}/worker-1";
        var attempt = new AttemptKey(new SlotKey(job.Id, 0, 1), 0, 1);
        _bench.Nodes.Answer<NodeInput.ClientRequested>(
            worker, new NodeEffect.StartWorkload(attempt, job.Spec.Workflows[0]));
        _bench.Host(worker).Post(new NodeInput.ClientRequested(1, new ClientRequest.GetJob(job.Id)));
        _bench.Nodes.RunFor(Duration.FromMilliseconds(10));
    }

    public void Pass(int seconds)
    {
        for (var i = 0; i < seconds; i++) _bench.Run().Checker.OnSample();
    }

    public void Breaks(string words, Action act) =>
        Assert.Contains(words, _bench.Breaks(act), StringComparison.Ordinal);

    private void Reserve(Job job, int slot) => _bench.Checker.OnSent(
        _bench.Host(CheckerBench.Gate),
        NodeId.Of($"{job.Datacenters[slot]}/manager-1"),
        new Message.ReserveSlot(new SlotKey(job.Id, slot, 1), 1, job.Spec)
        {
            Submitted = job.Submitted,
        });

    internal sealed record Job(JobId Id, JobSpec Spec, WallTime Submitted, string[] Datacenters);
}
