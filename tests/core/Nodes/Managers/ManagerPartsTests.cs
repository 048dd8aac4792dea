using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Managers;

/// <summary>A workflow on several workers: each part has one of its own, and all start together.</summary>
public sealed class ManagerPartsTests
{
    private readonly ManagerBench _bench = new();

    [Fact]
    public void Each_part_gets_a_worker_of_its_own_although_one_has_cores_for_all()
    {
        _bench.Join(Worker1, cores: 8);
        _bench.Join(Worker2, cores: 1);
        _bench.Join(Worker3, cores: 1);

        _bench.Run(Spread(3, Workflow()));

        Assert.Equal([0], PartsOn(Worker1));
        Assert.Equal([1], PartsOn(Worker2));
        Assert.Equal([2], PartsOn(Worker3));
    }

    [Fact]
    public void No_part_starts_before_every_part_has_its_worker()
    {
        _bench.Join(Worker1);
        _bench.Join(Worker2);
        _bench.Run(Job(), job: 1);
        _bench.Run(Spread(2, Workflow()), job: 2);
        Assert.Equal([], PartsOn(Worker2));

        _bench.Finish(Worker1, Attempt(1));

        Assert.Equal([0, 0], PartsOn(Worker1));
        Assert.Equal([1], PartsOn(Worker2));
    }

    [Fact]
    public void Parts_are_one_entry_so_that_a_crash_cannot_leave_some_of_them()
    {
        _bench.Join(Worker1);
        _bench.Join(Worker2);
        _bench.Reserve(Spread(2, Workflow()));
        _bench.SetDisk(isFast: false);
        _bench.Start();
        _bench.PersistOne();
        Assert.Equal([], PartsOn(Worker1));

        _bench.PersistOne();

        Assert.Equal([0], PartsOn(Worker1));
        Assert.Equal([1], PartsOn(Worker2));
    }

    [Fact]
    public void Parts_that_follow_another_workflow_start_together_as_well()
    {
        _bench.Join(Worker1, cores: 2);
        _bench.Join(Worker2, cores: 2);
        _bench.Run(Job([.. WorkflowParts.Spread([Workflow("first"), Workflow("spread", 2, 0)], [1, 2])]));
        Assert.Equal([0], PartsOn(Worker1));

        _bench.Finish(Worker1, Attempt(1));

        Assert.Equal([0, 1], PartsOn(Worker1));
        Assert.Equal([2], PartsOn(Worker2));
    }

    [Fact]
    public void Small_work_that_keeps_coming_does_not_keep_parts_from_their_workers()
    {
        _bench.Join(Worker1);
        _bench.Join(Worker2);
        _bench.Run(Job(), job: 1);
        _bench.Run(Job(), job: 2);
        _bench.Pass(Seconds(1), Worker1, Worker2);
        _bench.Run(Spread(2, Workflow()), job: 3);
        _bench.Run(Job(), job: 4);

        _bench.Finish(Worker1, Attempt(1));
        Assert.False(_bench.Node.Ledger.IsLive(Attempt(4)));
        _bench.Finish(Worker2, Attempt(2));

        Assert.True(_bench.Node.Ledger.IsLive(Attempt(3, 0)));
        Assert.True(_bench.Node.Ledger.IsLive(Attempt(3, 1)));
    }

    [Fact]
    public void A_lost_part_is_tried_again_alone_on_a_worker_without_another_part()
    {
        _bench.Join(Worker1, cores: 4);
        _bench.Join(Worker2);
        _bench.Join(Worker3);
        Reserve(Spread(2, Workflow()), retries: 3);
        _bench.Start();
        Assert.Equal([1], PartsOn(Worker2));
        _bench.Accept(Worker1, Attempt(1, 0));
        _bench.Accept(Worker2, Attempt(1, 1));
        _bench.Forget();

        _bench.Finish(Worker2, Attempt(1, 1), Failed);
        _bench.Run(Job(), job: 2);
        _bench.Pass(Seconds(4), Worker1, Worker2, Worker3);

        Assert.Equal([], PartsOn(Worker1).Where(part => part == 1));
        Assert.Single(PartsOn(Worker2).Concat(PartsOn(Worker3)), 1);
    }

    [Fact]
    public void Two_parts_that_are_tried_again_share_the_only_worker_with_free_cores()
    {
        _bench.Join(Worker1);
        _bench.Join(Worker2);
        Reserve(Spread(2, Workflow()), retries: 3);
        _bench.Start();
        _bench.Run(Job(Workflow(), Workflow()), job: 2);
        _bench.Finish(Worker1, Attempt(1, 0), Failed);
        _bench.Finish(Worker2, Attempt(1, 1), Failed);
        _bench.Pass(Seconds(4), Worker1, Worker2);

        _bench.Join(Worker3, cores: 4);

        Assert.Equal([0, 1], PartsOn(Worker3));
    }

    [Fact]
    public void A_datacenter_with_too_few_workers_refuses_the_job_and_names_both_numbers()
    {
        _bench.Join(Worker1, cores: 8);
        _bench.Join(Worker2);
        _bench.Pass(ManagerConfig.Default.GatherTerm, Worker1, Worker2);

        _bench.Reserve(Spread(4, Workflow("load")));

        Assert.Equal(
            "workflow 'load' needs 4 workers with 1 core each; east has 2",
            Assert.Single(_bench.SentTo<Message.SlotRefused>(Gate)).Reason);
    }

    [Fact]
    public void The_expected_wait_counts_workers_and_not_only_cores()
    {
        _bench.Join(Worker2, cores: 1);
        _bench.Run(Job(), job: 1);
        _bench.Join(Worker1, cores: 8);

        _bench.Reserve(Spread(2, Workflow()), job: 5);

        Assert.Equal(Seconds(10), _bench.SentTo<Message.SlotReserved>(Gate)[^1].Wait);
    }

    [Fact]
    public void The_first_part_carries_the_notes_of_all_to_the_gates()
    {
        _bench.Join(Worker1);
        _bench.Join(Worker2);
        _bench.Run(Spread(2, Workflow()));

        _bench.Finish(Worker1, Attempt(1));
        _bench.Finish(
            Worker2, Attempt(1) with { Workflow = 1 },
            Completed with { Stats = Completed.Stats with { Notes = [new("late", 1)] } });

        var parts = _bench.SentTo<Message.SlotFinished>(Gate)[^1].Outcome.Workflows;
        Assert.Equal([1, 0], parts.Select(part => part.Outcome.Stats.Notes.Count));
    }

    private void Reserve(JobSpec spec, int retries)
    {
        var share = new RetryShare(retries, retries, retries);
        _bench.Receive(Gate, new Message.ReserveSlot(Slot(), 1, spec) { Retries = share });
    }

    private static JobSpec Spread(int workers, WorkflowSpec workflow) =>
        Job([.. WorkflowParts.Spread([workflow], [workers])]);

    private IEnumerable<int> PartsOn(NodeId worker) =>
        _bench.SentTo<Message.StartAttempt>(worker).Select(start => start.Attempt).Distinct()
            .Select(attempt => attempt.Workflow);
}
