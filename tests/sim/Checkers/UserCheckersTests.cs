using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Checkers.Turns;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Barrier = Hyperscale.Det.Nodes.Barrier;

namespace Hyperscale.Det.Tests.Sim.Checkers;

/// <summary>The checkers of what users wait for notice what they are there for.</summary>
public sealed class UserCheckersTests
{
    private static readonly Plan TwoDatacenters = CheckerPlans.OneSubmission with
    {
        Topology = new PlanTopology(
            1, 1, [new PlanDatacenter("dc-a", 1, [2]), new PlanDatacenter("dc-b", 1, [2])], Clients: 1),
    };

    [Fact]
    public void A_job_that_waits_beside_free_cores_is_noticed()
    {
        var bench = WaitingJob(new JobsStart(), CheckerPlans.OneSubmission);

        Assert.Contains("has not started", bench.Breaks(bench.Checker.OnSample), StringComparison.Ordinal);
    }

    [Fact]
    public void A_job_that_waits_beside_free_cores_of_two_datacenters_is_noticed()
    {
        var bench = WaitingJob(new JobsStart(), TwoDatacenters);

        var message = bench.Breaks(bench.Checker.OnSample);

        Assert.Contains("fit on free cores in dc-a, dc-b", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_job_may_wait_while_its_cores_are_in_use()
    {
        var bench = WaitingJob(new JobsStart(), CheckerPlans.OneSubmission, isBusy: true);

        bench.Checker.OnSample();
    }

    [Fact]
    public void A_job_that_begins_in_one_of_its_datacenters_alone_is_noticed()
    {
        var bench = Begun(CheckerBench.Worker);

        Assert.Contains("dc-a alone", bench.Breaks(bench.Checker.OnSample), StringComparison.Ordinal);
    }

    [Fact]
    public void A_job_that_begins_in_all_of_its_datacenters_may_run() =>
        Begun(CheckerBench.Worker, CheckerBench.OtherWorker).Checker.OnSample();

    [Fact]
    public void A_job_that_never_ends_after_the_faults_is_noticed()
    {
        var bench = Accepting(new Liveness(), CheckerPlans.OneSubmission);

        Assert.Contains("1 accepted jobs are open", bench.Breaks(bench.World.Run), StringComparison.Ordinal);
    }

    [Fact]
    public void A_busy_worker_that_may_stop_is_noticed_unless_the_order_came_just_after_its_start()
    {
        var checker = new DrainHolds();
        var bench = new CheckerBench(checker);
        bench.Nodes.Answer<NodeInput.Started>(CheckerBench.Worker, Work(CheckerBench.Attempt, cores: 1));
        bench.Run(seconds: 5);
        var (client, worker) = (bench.Host(CheckerBench.Client), bench.Host(CheckerBench.Worker).Id);
        var order = new ClientRequest.GetCluster(false) { Drain = new DrainOrder(worker, IsDraining: true) };
        var ready = new ClientResponse.Cluster([], []) { Draining = [new DrainingNode(worker, Rest: "")] };
        checker.OnAsked(client, 1, order);

        checker.OnAnswer(client, order, ready, askedAt: Instant.Zero + Duration.FromSeconds(1));

        var message = bench.Breaks(() => checker.OnAnswer(client, order, ready, bench.World.Now));
        Assert.Contains("may stop, and it runs", message, StringComparison.Ordinal);
    }

    /// <summary>A job was accepted long ago, and the checker has seen that it waits.</summary>
    private static CheckerBench WaitingJob(Checker checker, Plan plan, bool isBusy = false)
    {
        var bench = Accepting(checker, plan with { FaultsEnd = Duration.FromMinutes(10) });
        if (isBusy)
        {
            var other = new SlotKey(new JobId(0, 9), 0, 1);
            bench.Nodes.Answer<NodeInput.Started>(CheckerBench.Worker, Work(new AttemptKey(other, 0, 1), 2));
        }

        bench.Run(seconds: 20);
        checker.OnSample();
        return bench.Run(seconds: 6);
    }

    /// <summary>A job of two datacenters was accepted, and has begun on some workers a while ago.</summary>
    private static CheckerBench Begun(params string[] workers)
    {
        var submit = (PlannedOperation.Submit)TwoDatacenters.Operations[0];
        var bench = Accepting(new SlotsTogether(), TwoDatacenters with
        {
            FaultsEnd = Duration.FromMinutes(10),
            Operations = [submit with { Job = submit.Job with { Datacenters = 2 } }],
        });
        foreach (var (slot, worker) in workers.Index())
        {
            var attempt = new AttemptKey(CheckerBench.Slot with { Slot = slot }, 0, 1);
            bench.Nodes.Answer<NodeInput.Started>(worker, Work(attempt, cores: 1));
        }

        return bench.Run(seconds: 20);
    }

    private static CheckerBench Accepting(Checker checker, Plan plan)
    {
        var bench = new CheckerBench(checker, plan);
        bench.Nodes.At(CheckerBench.Client).OnInput = (input, _, outbox) =>
        {
            if (input is NodeInput.ClientRequested { Request: ClientRequest.SubmitJob } submit)
                outbox.Emit(new NodeEffect.Reply(
                    submit.RequestId, new ClientResponse.Accepted(CheckerBench.Job), Barrier.None));
        };
        return bench;
    }

    private static NodeEffect.StartWorkload Work(AttemptKey attempt, int cores) =>
        new(attempt, CheckerBench.Workflow(cores) with { Duration = Duration.FromMinutes(9) });
}
