using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>A gate takes nothing for fine that it has not heard.</summary>
public sealed class AllClearTests
{
    private static readonly NodeId East = GateBench.East;

    private readonly GateBench _bench =
        new(GateBench.OneManagerEach with { Datacenters = [GateBench.OneManagerEach.Datacenters[0]] });

    [Fact]
    public void A_list_of_open_jobs_names_a_datacenter_that_was_not_heard_and_asks_it()
    {
        Assert.Equal(["east has not told what it runs"], ListOpen().Doubts);
        Assert.Contains(_bench.Sent, sent => sent.To == East && sent.Message is Message.ClientCall);

        _bench.Heartbeat("east", East);
        Assert.Empty(ListOpen().Doubts);

        _bench.Pass(Duration.FromSeconds(11));
        Assert.Single(ListOpen().Doubts);
    }

    [Theory]
    [InlineData(0, null, false)]
    [InlineData(0, "of earlier gates", true)]
    [InlineData(7, null, true)]
    public void Load_without_a_job_is_a_doubt_and_a_problem(int later, string? name, bool isNamed)
    {
        var job = _bench.Run(Specs.Job()).Job;
        var running = new OtherJob(new JobId(job.Group, job.Op + later), name ?? Specs.Job().Name);

        _bench.Heartbeat("east", East, loads: [new RunningLoad(running, "shop.test:80")]);

        string[] expected =
            isNamed ? [$"east runs job {running.Id} '{running.Name}', which the gates do not know"] : [];
        Assert.Equal(expected, ListOpen().Doubts);
        Assert.Equal(expected, GetCluster().Findings);
    }

    [Fact]
    public void A_job_that_its_datacenter_has_forgotten_is_a_problem()
    {
        var job = _bench.Run(Specs.Job()).Job;
        _bench.Pass(Duration.FromSeconds(16));
        Assert.Empty(GetCluster().Findings);

        _bench.Heartbeat("east", East);

        Assert.Equal([$"east answers, but not about job {job} '{Specs.Job().Name}'"], GetCluster().Findings);
    }

    [Fact]
    public void A_manager_is_unknown_from_the_end_of_its_connection_until_its_next_heartbeat()
    {
        _bench.Heartbeat("east", East);

        _bench.When(new Det.Nodes.NodeInput.PeerLost(East));
        Assert.Equal(NodeState.Unknown, GetState());

        _bench.Heartbeat("east", East);
        Assert.Equal(NodeState.Up, GetState());

        NodeState GetState() => GetCluster().Nodes.Single(node => node.Node == East).State;
    }

    [Theory]
    [InlineData("shop", false)]
    [InlineData("shop (limit)", true)]
    public void An_ended_trial_is_open_until_somebody_cancels_its_search(string name, bool isTrial)
    {
        var slot = _bench.Run(Specs.Job() with { Name = name });
        _bench.Receive(East, new Message.SlotFinished(slot, new SlotOutcome(SlotState.Completed, "", [])));
        Assert.Equal(isTrial, ListOpen().List is [{ MayBeFollowed: true }]);

        _bench.Ask(new ClientRequest.CancelJob(slot.Job) { By = "ann" });
        _bench.Restart();

        var status = _bench.Status(slot.Job);
        Assert.Equal((JobState.Completed, isTrial ? "ann" : null), (status.State, status.CancelledBy));
        Assert.Empty(ListOpen().List);
    }

    [Fact]
    public void The_trials_of_a_job_with_the_longest_name_are_still_trials()
    {
        var name = TrialNames.Of(new string('a', JobLimits.NameLengthMax));

        Assert.Equal((JobLimits.NameLengthMax, true), (name.Length, TrialNames.IsTrial(name)));
    }

    [Theory]
    [InlineData("""http", "rate": 1, "http": { "url": "http://a.test/" }""", false)]
    [InlineData("""http", "rate": 1, "http": { "url": "http://a.test/", "redirects": 1 }""", true)]
    [InlineData("""http", "rate": 1, "http": { "url": "http://a/", "proxy": "http://b.test:1" }""", true)]
    [InlineData("""wrk", "vus": 1, "tool": { "url": "http://a.test/" }""", false)]
    [InlineData("""wrk", "vus": 1, "tool": { "url": "http://a.test/", "arguments": ["-L"] }""", true)]
    [InlineData("""hey", "vus": 1, "tool": { "url": "http://a.test/" }""", true)]
    [InlineData("""exec", "exec": { "command": ["true"] }""", true)]
    public void Only_a_job_that_cannot_reach_a_target_is_left_out(string workflow, bool isListed)
    {
        _bench.Submit(TestJob.ReadValid($$"""
            { "name": "j", "workflows": [{ "name": "w", "duration": "60s", "kind": "{{workflow}} }] }
            """));

        Assert.Equal(isListed, ListOpen("b.test").List is [{ IsOnTarget: false }]);
    }

    [Theory]
    [InlineData("before", "a", false)]
    [InlineData("before", "b", true)]
    [InlineData("after", "b", true)]
    public void A_job_is_named_if_only_its_other_steps_reach_a_target(string steps, string host, bool isNamed)
    {
        _bench.Submit(TestJob.ReadValid($$"""
            { "name": "j", "{{steps}}": [{ "url": "http://{{host}}.test/" }], "workflows": [
              { "name": "w", "duration": "60s", "kind": "http", "rate": 1,
                "http": { "url": "http://a.test/" } }] }
            """));

        Assert.Equal(isNamed, ListOpen("b.test").List is [{ IsOnTarget: false }]);
    }

    private ClientResponse.Jobs ListOpen(string? target = null)
    {
        var filter = new JobFilter { IsOpen = true, Target = target };
        _bench.Ask(new ClientRequest.ListJobs(10, LocalOnly: false) { Filter = filter });
        return Assert.IsType<ClientResponse.Jobs>(_bench.Replies.Last());
    }

    private ClientResponse.Cluster GetCluster()
    {
        _bench.Ask(new ClientRequest.GetCluster(LocalOnly: false));
        return Assert.IsType<ClientResponse.Cluster>(_bench.Replies.Last());
    }
}
