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

    private IEnumerable<(long Request, string Left)> Replies => _bench.Replies
        .Select(reply => (reply.RequestId, LoadStop.RestIn(reply.Response)));

    [Theory]
    [InlineData("")]
    [InlineData("1 job still runs")]
    public void A_backup_answers_what_its_leader_says(string rest)
    {
        Ask(1);
        Answer(LastQuestion(), rest);

        Assert.Equal([(1, rest)], Replies);
    }

    [Fact]
    public void An_answer_to_an_earlier_request_confirms_nothing()
    {
        Ask(1);
        var first = LastQuestion();
        Ask(2);

        Answer(first, "");
        Answer(LastQuestion(), "1 job still runs");

        Assert.Equal([(1, LoadStop.Unconfirmed), (2, "1 job still runs")], Replies);
    }

    [Fact]
    public void A_backup_waits_one_second_for_its_leader()
    {
        Ask(1);
        _bench.Pass(Duration.FromMilliseconds(999));
        Assert.Empty(Replies);

        _bench.Pass(Duration.FromMilliseconds(1));
        Answer(LastQuestion(), "");

        Assert.Equal([(1, LoadStop.Unconfirmed)], Replies);
    }

    private void Ask(long request)
    {
        _bench.Pass(Duration.FromMilliseconds(100));
        _bench.When(new NodeInput.ClientRequested(request, LoadStop.RequestFor(Managers[0])));
    }

    private long LastQuestion() => _bench.SentTo<Message.ClientCall>(Leader)[^1].CallId;

    private void Answer(long question, string rest) => _bench.Receive(Leader, new Message.ClientAnswer(
        question, new ClientResponse.Cluster([], []) { Draining = [new DrainingNode(Leader, rest)] }));
}
