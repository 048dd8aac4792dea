using Hyperscale.Det.Testing;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Node.Http;

namespace Hyperscale.Det.Tests.Shell.Testing;

public sealed class HyperscaleClientTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static string DeadGate => $"http://127.0.0.1:{FreePorts.Take()}";

    [Fact]
    public async Task It_submits_once_watches_cancels_and_lists_past_a_dead_gate()
    {
        await using var cluster = await ServedCluster.StartAsync();
        await using var target = await LoadTestTests.TargetAsync(20);
        using var client = new HyperscaleClient(new(DeadGate, $"{cluster.Gates[1].BaseAddress}"));
        var options = new SubmitOptions { Target = target.Url, IdempotencyKey = "build-7" };

        var first = await client.SubmitAsync(LoadTestTests.JobOf(50_000), options, Token);
        var again = await client.SubmitAsync(LoadTestTests.JobOf(50_000), options, Token);
        var other = await Assert.ThrowsAsync<RequestRefusedException>(
            () => client.SubmitAsync(LoadTestTests.JobOf(4), options, Token));
        await client.WatchAsync(first.Id, Token).FirstAsync(now => now.Requests > 0, Token);
        await client.CancelAsync(first.Id, Token);
        var result = await client.GetResultAsync(first.Id, Token);

        Assert.Equal((false, true, first.Id), (first.IsRepeat, again.IsRepeat, again.Id));
        Assert.Equal("idempotency-key-reused", other.Problem);
        Assert.Throws<JobNotPassedException>(result.ThrowUnlessPassed);
        var listed =
            Assert.Single((await client.ListAsync(new() { State = JobState.Cancelled }, Token)).Jobs);
        Assert.Equal((Conclusion.Cancelled, result.Totals.Requests), (listed.Conclusion, listed.Requests));
        Assert.Empty((await client.ListAsync(new() { Name = "other" }, Token)).Jobs);
        var unknown = await Assert.ThrowsAsync<RequestRefusedException>(
            () => client.GetResultAsync("000-0000009999", Token));
        Assert.Equal("job-not-found", unknown.Problem);
    }

    [Fact]
    public async Task Without_a_gate_the_cluster_is_unreachable()
    {
        using var client = new HyperscaleClient(new(DeadGate));

        await Assert.ThrowsAsync<ClusterUnreachableException>(() => client.ListAsync(null, Token));
    }

    [Fact]
    public async Task An_unknown_outcome_gives_the_key_that_was_sent()
    {
        await using var api = await Api.StartAsync();
        api.Gate.Answer = (_, _) => throw new InvalidOperationException("broken");
        using var client = new HyperscaleClient(new($"{api.Url}"));

        var error = await Assert.ThrowsAsync<OutcomeUnknownException>(
            () => client.SubmitAsync(JobSource.FromText(Api.JobFile), null, Token));

        var sent = Assert.IsType<Protocol.ClientRequest.SubmitJob>(api.Gate.Asked.First());
        Assert.Equal(sent.Key?.Text, error.IdempotencyKey);
    }

    [Fact]
    public void The_package_references_only_the_frameworks() => Assert.All(
        typeof(LoadTest).Assembly.GetReferencedAssemblies(),
        used => Assert.Matches(@"^(System\.|Microsoft\.Extensions\.Logging\.Abstractions$)", used.Name));
}
