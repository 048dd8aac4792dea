using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Sim.Cluster.Values;

namespace Hyperscale.Det.Tests.Sim.Cluster.Values;

public sealed class RecordTextTests
{
    [Fact]
    public void A_list_shows_its_items()
    {
        var text = RecordText.Of(new List<GroupMessage> { new(3, new VsrMessage.Commit(7, 0, Op: 9)) }, 240);

        Assert.Equal(
            "[GroupMessage { Group = 3, Message = "
            + "Commit { View = 7, Incarnation = 0, Lives = [], Op = 9 } }]",
            text);
    }

    [Fact]
    public void A_long_list_is_not_read_to_its_end() =>
        Assert.InRange(RecordText.Of(Enumerable.Range(0, 1_000_000).ToList(), 240).Length, 240, 250);
}
