using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Managers;

/// <summary>A backup repeats what its leader says about <c>stop-load</c>.</summary>
public sealed class ManagerLoadStopTests
{
    private static readonly NodeId[] Managers = [.. "xyz".Select(name => NodeId.Of($"east/{name}"))];

    // The second one leads first.
    private static readonly NodeId Leader = Managers[1];

    private readonly ManagerBench _bench = new(id: Managers[0], topology: Dispatch.Cluster with
    {
        Datacenters = [new DatacenterTopology(Dispatch.Datacenter, Managers)],
    });

    [Fact]
    public void A_backup_confirms_only_what_its_leader_has_confirmed()
    {
        Assert.Equal(LoadStop.Unconfirmed, Ask());
        Answer(LastQuestion(), "1 job still runs");
        Assert.Equal("1 job still runs", Ask());
        Answer(LastQuestion(), "");

        Assert.Equal("", Ask());
    }

    [Fact]
    public void A_late_answer_to_an_earlier_command_confirms_nothing()
    {
        Ask();
        var first = LastQuestion();
        Ask();
        Answer(first, "");
        var late = LastQuestion();
        Assert.Equal("", Ask());

        Answer(late, "");

        Assert.Equal(LoadStop.Unconfirmed, Ask());
    }

    private string Ask()
    {
        _bench.Pass(Duration.FromMilliseconds(100));
        var effects = _bench.When(new NodeInput.ClientRequested(1, LoadStop.RequestFor(Managers[0])));
        return LoadStop.RestIn(effects.OfType<NodeEffect.Reply>().Single().Response);
    }

    private long LastQuestion() => _bench.SentTo<Message.ClientCall>(Leader)[^1].CallId;

    private void Answer(long question, string rest) => _bench.Receive(Leader, new Message.ClientAnswer(
        question, new ClientResponse.Cluster([], []) { Draining = [new DrainingNode(Leader, rest)] }));
}
