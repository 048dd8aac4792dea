using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Quotas;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>Who may cancel a job.</summary>
public sealed class GateCancelRightsTests
{
    private static readonly Topology OneGroup = GateBench.TwoGates with { LedgerGroups = 1 };
    private static readonly NodeId Leader = OneGroup.ReplicasOfGroup(0)[0];
    private static readonly JobId Job = new(0, 7);
    private static readonly ClientRequest.CancelJob ByAnn = new(Job) { By = "ann", OnlyOwner = "ann" };

    private readonly GateBench _other = new(OneGroup, id: OneGroup.Gates.Single(gate => gate != Leader));

    [Theory]
    [InlineData("ann", "ann", true)]
    [InlineData("ann", "bob", false)]
    [InlineData("ann", null, false)]
    [InlineData(null, "bob", true)]
    public void The_leader_lets_a_limited_token_cancel_only_its_own_job(
        string? onlyOwner, string? owner, bool isCancelled)
    {
        var bench = new GateBench();
        bench.Ask(new ClientRequest.SubmitJob(Specs.Job()) { Owner = owner });
        var job = bench.Told.OfType<TelemetryEvent.JobAccepted>().Single().Job;

        bench.Ask(new ClientRequest.CancelJob(job) { OnlyOwner = onlyOwner }, requestId: 2);

        Assert.Equal(isCancelled, bench.Job(job).State is JobState.Cancelling or JobState.Cancelled);
        Assert.Equal(!isCancelled, bench.Replies.Contains(new ClientResponse.NotOwner("ann")));
    }

    [Fact]
    public void Another_gate_learns_the_owner_before_it_forwards_a_cancellation()
    {
        var question = FindCall(_other.Ask(ByAnn));
        Assert.Equal(new ClientRequest.GetJob(Job), question.Request);

        var order = FindCall(AnswerWithOwner(question, "ann"));

        Assert.Equal(new ClientRequest.CancelJob(Job) { By = "ann" }, order.Request);
        Assert.Empty(_other.Replies);
    }

    [Theory]
    [InlineData("bob")]
    [InlineData(null)]
    public void Another_gate_never_forwards_the_cancellation_of_a_stranger(string? owner)
    {
        var question = FindCall(_other.Ask(ByAnn));

        var effects = AnswerWithOwner(question, owner);

        Assert.Equal([GateBench.Reply(1, new ClientResponse.NotOwner("ann"))], effects);
    }

    [Fact]
    public void Nothing_was_done_if_the_leader_never_names_the_owner()
    {
        _other.Ask(ByAnn);

        _other.Pass(_other.Config.ForwardDeadline);

        Assert.IsType<ClientResponse.Unavailable>(Assert.Single(_other.Replies));
    }

    [Theory]
    [InlineData("ann", "ann", true)]
    [InlineData("ann", "bob", false)]
    [InlineData("ann", null, false)]
    [InlineData(null, null, true)]
    public void A_limited_token_stops_many_jobs_only_by_its_own_name(
        string? onlyOwner, string? filtered, bool isAllowed) =>
        Assert.Equal(isAllowed, new CancelRights(onlyOwner).CoversAll(new JobFilter(Owner: filtered)));

    private static Message.ClientCall FindCall(IReadOnlyList<NodeEffect> effects) =>
        Assert.IsType<Message.ClientCall>(Assert.Single(GateBench.SentIn(effects)).Message);

    private IReadOnlyList<NodeEffect> AnswerWithOwner(Message.ClientCall question, string? owner)
    {
        var job = new JobStatus(Job, Specs.Job(), JobState.Running, "", 1, default, null, []);
        var status = new ClientResponse.Status(job with { Owner = owner });
        return _other.Receive(Leader, new Message.ClientAnswer(question.CallId, status));
    }
}
