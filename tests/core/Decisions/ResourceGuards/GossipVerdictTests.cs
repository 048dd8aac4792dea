using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.ResourceGuards;

public sealed class GossipVerdictTests
{
    private static readonly NodeId Manager = NodeId.Of("manager-1");

    private readonly ManagerResourceGossip _gossip = new(Manager, [Manager], workersMax: 1);

    [Fact]
    public void An_older_report_of_a_worker_is_stale()
    {
        Assert.Equal(GossipVerdict.Accepted, Report("worker-1", sequence: 2));
        Assert.Equal(GossipVerdict.Stale, Report("worker-1", sequence: 1));
    }

    [Fact]
    public void The_report_of_one_worker_too_many_is_dropped()
    {
        Report("worker-1", sequence: 1);

        Assert.Equal(GossipVerdict.Overloaded, Report("worker-2", sequence: 1));
    }

    [Fact]
    public void A_worker_that_restarts_with_its_clock_set_back_is_heard_at_once()
    {
        Report("worker-1", sequence: 9);

        Assert.Equal(GossipVerdict.Accepted, Report("worker-1", sequence: 2, boot: 2));
        Assert.Equal(GossipVerdict.Stale, Report("worker-1", sequence: 1, boot: 2));
    }

    private GossipVerdict Report(string worker, long sequence, ulong boot = 1) => _gossip.Step(
        new GossipInput.WorkerReported(
            NodeId.Of(worker), new BootId(boot), sequence, new(1, default, 0, null)),
        Instant.Zero,
        new Outbox<GossipEffect>());
}
