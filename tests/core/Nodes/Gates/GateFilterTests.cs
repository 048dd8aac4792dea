using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>Filtered lists of jobs, which two gates put together.</summary>
public sealed class GateFilterTests
{
    private static readonly JobFilter Shop = new("shop");

    private static readonly JobSummary Other =
        new(new JobId(0, 70), "other", JobState.Running, "", new WallTime(9_000_000));

    private static readonly JobSummary Wanted = Other with { Id = new JobId(0, 71), Name = "shop" };

    private readonly GateBench _bench = new(GateBench.TwoGates);

    [Fact]
    public void The_limit_counts_the_matching_jobs_of_all_gates()
    {
        var own = _bench.Submit(Specs.Job(name: "shop"));
        _bench.Pass(Duration.FromSeconds(1));
        for (var i = 0; i < 3; i++) _bench.Submit(Specs.Job(name: "shop 2"));

        var jobs = List(Shop, limit: 2, new([Wanted], []));

        Assert.Equal([Wanted.Id, own], jobs.List.Select(job => job.Id));
        Assert.Empty(jobs.Missing);
    }

    [Theory]
    [InlineData(2, 5, true)]
    [InlineData(1, 5, false)]
    [InlineData(1, 9_000_000, true)]
    public void Unsearched_jobs_are_told_unless_newer_ones_fill_the_list(int limit, long at, bool isTold)
    {
        var jobs = List(Shop, limit, new([Wanted], []) { UnsearchedUntil = new(at) });

        Assert.Equal(isTold ? new WallTime(at) : null, jobs.UnsearchedUntil);
    }

    private ClientResponse.Jobs List(JobFilter filter, int limit, ClientResponse.Jobs ofOther)
    {
        var request = new ClientRequest.ListJobs(limit, LocalOnly: false) { Filter = filter };
        var call = _bench.Ask(request, requestId: 50).OfType<NodeEffect.Send>().Select(send => send.Message)
            .OfType<Message.ClientCall>().Single();
        Assert.Equal(request with { LocalOnly = true }, call.Request);
        var answer = ofOther with { Led = [.. Enumerable.Range(0, 8).Except(_bench.Gate.LedGroups)] };
        var effects = _bench.Receive(GateBench.GateB, new Message.ClientAnswer(call.CallId, answer));
        return Assert.IsType<ClientResponse.Jobs>(Assert.Single(effects.OfType<NodeEffect.Reply>()).Response);
    }
}
