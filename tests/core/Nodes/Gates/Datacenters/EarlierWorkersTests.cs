using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Datacenters;

public sealed class EarlierWorkersTests
{
    private static readonly ClusterHistory Earlier = ClusterHistory.Of(member: 0, mark: 1);
    private static readonly ClusterHistory Later = ClusterHistory.Of(member: 0, mark: 2);
    private static readonly Instant LoadStart = At(10);

    private readonly EarlierWorkers _workers = new(firstHeardAt: At(0));

    [Fact]
    public void The_load_has_stopped_once_all_the_same_processes_follow_the_new_managers()
    {
        Hear(Earlier, At(20), Worker(boot: 1), Worker(boot: 2));
        Assert.False(_workers.HaveStopped(LoadStart));

        Hear(Later, At(30), Worker(boot: 1), Worker(boot: 2) with { ObeysOthers = true });
        Assert.False(_workers.HaveStopped(LoadStart));

        Hear(Later, At(40), Worker(boot: 1), Worker(boot: 2));
        Assert.True(_workers.HaveStopped(LoadStart));
    }

    [Fact]
    public void Another_process_with_the_same_id_proves_nothing()
    {
        Hear(Earlier, At(20), Worker(boot: 1));
        Hear(Later, At(30), Worker(boot: 1) with { Boot = new BootId(9) });

        Assert.False(_workers.HaveStopped(LoadStart));
    }

    [Fact]
    public void A_gate_that_has_not_heard_the_earlier_managers_knows_nothing()
    {
        Hear(Later, At(30), Worker(boot: 1));

        Assert.False(_workers.HaveStopped(LoadStart));
    }

    [Fact]
    public void Managers_that_name_no_processes_leave_their_workers_unknown()
    {
        Hear(Earlier, At(20), Worker(boot: 1) with { Boot = null });
        Hear(Later, At(30), Worker(boot: 1));

        Assert.False(_workers.HaveStopped(LoadStart));
    }

    private static Instant At(int seconds) => Instant.Zero + Duration.FromSeconds(seconds);

    private static NodeReport Worker(ulong boot) =>
        new(NodeId.Of($"worker-{boot}"), NodeRole.Worker, NodeState.Up) { Boot = new BootId(boot) };

    private void Hear(ClusterHistory history, Instant now, params NodeReport[] workers)
    {
        var manager = new NodeReport(NodeId.Of("manager-1"), NodeRole.Manager, NodeState.Up);
        var report = new ManagerReport(manager) { ListsWorkers = true, Workers = workers };
        _workers.OnLeaderHeard(history, report, now);
    }
}
