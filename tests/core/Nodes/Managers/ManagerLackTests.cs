using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Protocol;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Managers;

/// <summary>What a manager tells the gates about a part that may move.</summary>
public sealed class ManagerLackTests
{
    private static readonly LoadPart Half = new(0, [1, 1]) { MayMove = true };

    private readonly ManagerBench _bench = new();

    public ManagerLackTests()
    {
        _bench.Join(Worker1);
        _bench.Run(Job(
            Workflow("first") with { LoadPart = Half },
            Workflow("second", 1, 0) with { LoadPart = Half, Pause = Seconds(30) }));
        _bench.Finish(Worker1, Attempt(1));
    }

    private PartLack Told => _bench.SentTo<Message.SlotHeld>(Gate)[^1].Lack;

    [Fact]
    public void A_workflow_lacks_a_worker_only_after_its_pause()
    {
        _bench.Pass(Seconds(29));
        Assert.Equal(PartLack.None, Told);

        _bench.Pass(Seconds(10));
        Assert.Equal(PartLack.Everything, Told);
    }

    [Fact]
    public void A_new_leader_looks_for_its_workers_before_it_tells_a_lack()
    {
        _bench.Pass(Seconds(39));

        _bench.Restart();
        Assert.Equal(PartLack.None, Told);

        _bench.Pass(Seconds(10));
        Assert.Equal(PartLack.Everything, Told);
    }
}
