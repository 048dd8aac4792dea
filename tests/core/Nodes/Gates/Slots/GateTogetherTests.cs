using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Slots;

/// <summary>The slots of a job begin together.</summary>
public sealed class GateTogetherTests
{
    private static readonly NodeId East = GateBench.East;
    private static readonly NodeId West = GateBench.West;
    private static readonly Duration Minute = Duration.FromMinutes(1);

    private readonly GateBench _bench = new();

    [Fact]
    public void Nothing_starts_until_every_datacenter_has_cores()
    {
        var job = _bench.Submit(Specs.Job(count: 2));
        Answer(job, 0, East, Duration.Zero);
        Answer(job, 1, West, Minute);
        Assert.Empty(Started());
        Assert.Equal("has its cores; waits to start together with west", _bench.Status(job).Slots[0].Reason);

        Answer(job, 1, West, Duration.Zero);

        Assert.Equal([East, West], Started());
    }

    [Fact]
    public void Who_has_all_cores_waits_for_its_start_and_for_nobody_else()
    {
        var job = _bench.Submit(Specs.Job(count: 2));
        Answer(job, 0, East, Duration.Zero);
        _bench.IsDiskFast = false;

        Answer(job, 1, West, Duration.Zero);

        Assert.All(_bench.Status(job).Slots, slot =>
        {
            Assert.Equal(SlotPhase.Starting, slot.Phase);
            Assert.StartsWith(
                $"waiting for {slot.Datacenter} to start", slot.Reason, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Cores_that_went_to_another_job_do_not_count()
    {
        var job = _bench.Submit(Specs.Job(count: 2));
        Answer(job, 0, East, Duration.Zero);
        Answer(job, 0, East, Minute);
        Answer(job, 1, West, Duration.Zero);
        Assert.Empty(Started());

        Answer(job, 0, East, Duration.Zero);

        Assert.Equal([East, West], Started());
    }

    [Fact]
    public void Best_effort_starts_with_as_many_as_have_to_complete_and_the_others_follow()
    {
        var job = _bench.Submit(Specs.Job(count: 2, bestEffort: Specs.BestEffort(minDcs: 1)));
        Answer(job, 1, West, Duration.Zero);
        Assert.Equal([West], Started());

        Answer(job, 0, East, Duration.Zero);

        Assert.Equal([West, East], Started());
    }

    private IEnumerable<NodeId> Started() => _bench.Sent
        .Where(sent => sent.Message is Message.StartSlot).Select(sent => sent.To);

    private void Answer(JobId job, int slot, NodeId manager, Duration wait) =>
        _bench.Receive(manager, new Message.SlotReserved(_bench.Reserve(job, slot, manager), wait));
}
