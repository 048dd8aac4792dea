using System.Collections.Concurrent;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Nodes.ClusterReports;
using Hyperscale.Det.Tests.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Http;

namespace Hyperscale.Det.Tests.Shell.Node.Pages;

[Slow]
public sealed class ClusterPageTests
{
    [Fact]
    public async Task After_a_wrong_token_and_a_right_one_the_page_shows_problems_first_even_without_jobs()
    {
        await using var browser = await Browser.StartAsync();
        using var tokens = new TokenSamples();
        await using var api = await Api.StartAsync(Api.Options with { Tokens = tokens.OfEachRole() });
        var nodes = ClusterSamples.Without("dc-b", ClusterSamples.Nodes(["dc-a", "dc-b"], workers: 500));
        nodes[0] = nodes[0] with { Certificate = new(new(0), new(60_000), new(120_000), "root") };
        api.Gate.Hears("dc-a", workers: 500, coresTotal: 2000, coresFree: 1500);
        api.Gate.Answer = (request, _) => Task.FromResult<ClientResponse>(request switch
        {
            ClientRequest.GetCluster => new ClientResponse.Cluster([], []) { Nodes = nodes },
            ClientRequest.PreviewRoute => new ClientResponse.Routed(
                new RoutingReport(RoutingOutcome.Queued, default, [], 0, [], [], [])),
            _ => new ClientResponse.Unavailable("no gate leads", Duration.FromSeconds(1)),
        });
        await browser.Page.GoToAsync(api.Url.ToString());

        await browser.WaitForTextAsync("This cluster needs a token");
        await browser.Page.Keyboard.TypeAsync("wrong\n");
        await browser.WaitForTextAsync("This token is not valid");
        await browser.Page.Keyboard.TypeAsync("read\n");
        await browser.WaitForTextAsync("50 of 1,003 nodes");
        await browser.WaitForTextAsync("no gate leads");

        Assert.Equal(
            "datacenter dc-b is gone\n"
            + "gate-1 needs a new certificate: valid until 1970-01-01 00:01 UTC",
            await browser.TextAsync("#problems"));
        Assert.Equal("dc-b", await browser.TextAsync(".panel h3"));
        Assert.Matches(
            @"^dc-b/manager-1\s+manager\s+dc-b\s+silent\s+1\.2\.3\s.*1m15s ago",
            await browser.TextAsync("#nodes tbody tr"));
        await browser.Page.TypeAsync("[aria-label='Find nodes']", "up worker-499");
        await browser.WaitForTextAsync("1 of 1,003 nodes");
        Assert.Matches(@"^dc-a/worker-499\s.*1 of 4\s+12%\s+40%", await browser.TextAsync("#nodes tbody tr"));
    }

    [Fact]
    public async Task The_page_says_nothing_about_the_cluster_once_the_gate_stops_answering()
    {
        await using var browser = await Browser.StartAsync();
        await using var api = await Api.StartAsync();
        api.Gate.Hears("dc-a", workers: 1, coresTotal: 4, coresFree: 4);
        api.Gate.Answer = new ListedJobs([ListedJobs.Create(1, JobState.Completed)]).AnswerAsync;
        await browser.Page.GoToAsync(api.Url.ToString());
        await browser.WaitForTextAsync("0 of 4 cores busy");

        await api.StopAsync();

        await browser.WaitForTextAsync("The state of the cluster is not known");
        await browser.WaitForTextAsync("This list is from");
        Assert.DoesNotMatch("No problems|heard |cores busy", await browser.TextAsync("main"));
    }

    [Fact]
    public async Task Running_jobs_show_progress_errors_and_p95_and_each_refresh_reads_only_four()
    {
        await using var browser = await Browser.StartAsync();
        await using var api = await Api.StartAsync(Api.Options with { Time = new ClockAfter(seconds: 30) });
        var job = ShopJob.Running(revision: 2, orders: 7);
        List<JobSummary> jobs =
        [
            .. Enumerable.Range(1, 100).Select(i =>
                new JobSummary(new JobId(0, i), $"shop-{i}", JobState.Running, "", job.Submitted)),
        ];
        var (lists, reads) = (0, new ConcurrentQueue<JobId>());
        api.Gate.Answer = async (request, cancellation) =>
        {
            if (request is ClientRequest.WatchJob) await Task.Delay(Timeout.Infinite, cancellation);
            if (request is ClientRequest.GetJob read) reads.Enqueue(read.Job);
            if (request is ClientRequest.ListJobs) Interlocked.Increment(ref lists);
            return request switch
            {
                ClientRequest.ListJobs => new ClientResponse.Jobs(jobs, []),
                ClientRequest.GetJob one when one.Job != jobs[1].Id => new ClientResponse.Status(job),
                _ => new ClientResponse.Unavailable("no gate leads", Duration.FromSeconds(1)),
            };
        };
        await browser.Page.GoToAsync(api.Url.ToString());

        // The second job cannot be read, and the others still get their turn.
        await browser.Page.WaitForSelectorAsync("[aria-label='Progress of shop-8']");

        Assert.InRange(reads.Count, 8, 4 * Volatile.Read(ref lists));
        Assert.Equal(jobs.Take(8).Select(one => one.Id), reads.Take(8));
        Assert.Matches(
            @"^shop-1\s+running\s+1%\s+2\.00\s+[01]:\d\d left", await browser.TextAsync("#jobs tbody tr"));
        Assert.Matches(@"^shop-2\s+running\s+–\s+–", await browser.TextAsync("#jobs tbody tr + tr"));
    }
}
