using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

public sealed class DatacentersReaderTests
{
    private const string Rate = "'rate': 100";

    [Theory]
    [InlineData("'count': 2", 1000, 1000)]
    [InlineData("'count': 2, 'onLoss': 'move'", 1000, 1000)]
    [InlineData("'count': 3, 'load': 'total'", 334, 333, 333)]
    [InlineData("'shares': { 'c': '20%', 'a': 50, 'b': '30 %' }", 500, 300, 200)]
    [InlineData("'count': 3, 'shares': { 'east': '50%' }", 500, 250, 250)]
    public void Each_datacenter_plans_its_share(string datacenters, params int[] requests)
    {
        var job = TestJob.ReadValid(Job(datacenters, Rate));
        var written = TestJob.ReadValid(Encoding.UTF8.GetString(BlockWriter.ToJson(job)));

        Assert.Equal(Content.Of(job), Content.Of(written));
        Assert.Equal(
            requests,
            Enumerable.Range(0, job.Datacenters.Count)
                .Select(slot => (int)MovedPart.WorkflowsOf(job, slot, null)[0].PlannedRequests!.Value));
    }

    [Theory]
    [InlineData("'shares': { 'a': '50%', 'b': '30%' }", Rate, "add up to 80%")]
    [InlineData("'shares': { 'a': '80%', 'b': '30%' }", Rate, "add up to 110%")]
    [InlineData("'count': 2, 'shares': { 'a': '100%' }", Rate, "leave too little")]
    [InlineData("'count': 1, 'shares': { 'a': 50, 'b': 50 }", Rate, "names 2 datacenters, and count is 1")]
    [InlineData("'shares': { 'a': 'half' }", Rate, "a percentage from 0.1% to 100%")]
    [InlineData("'only': ['b'], 'shares': { 'a': 100 }", Rate, "is not in only")]
    [InlineData("'load': 'each', 'shares': { 'a': 100 }", Rate, "total, because the job has shares")]
    [InlineData("'count': 3, 'load': 'total'", "'vus': 2", "use at least 3 vus")]
    [InlineData("'onLoss': 'move'", "'vus': 2, 'iterations': 9", "Give it a rate, a pace or a think time")]
    public void A_mistake_gets_one_fault(string datacenters, string load, string words)
    {
        var fault = Assert.Single(TestJob.FaultsOf(Job(datacenters, load)));

        Assert.Contains(words, fault.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'shares': {}", "is empty, and has no effect")]
    [InlineData("'shares': { 'a': 90, 'b': 10 }", "leaves workflow 'w' 10 users")]
    public void What_has_less_effect_than_it_seems_gets_a_note(string datacenters, string words) =>
        Assert.Contains(
            TestJob.NotesOf(Job(datacenters, "'vus': 10").Insert(1, "\"scale\": \"10%\",")),
            note => note.Message.Contains(words, StringComparison.Ordinal));

    [Theory]
    [InlineData(4, 2, 1, 1)]
    [InlineData(6, 3, 2, 1)]
    [InlineData(7, 4, 2, 1)]
    [InlineData(97, 49, 29, 19)]
    public void Users_follow_the_shares_whatever_the_names_are(int total, params int[] users)
    {
        const string shares = "'shares': { 'east': 50, 'west': 30, 'south': 20 }";
        var job = TestJob.ReadValid(Job(shares, $"'vus': {total}"));
        var written = TestJob.ReadValid(Encoding.UTF8.GetString(BlockWriter.ToJson(job)));

        var parts = job.Datacenters.Shares.Index().OrderByDescending(share => share.Item.Millionths);
        Assert.Equal(users, parts.Select(part => (int)job.Datacenters.PartOf(part.Index)!.Of(total)));
        Assert.Equal(Content.Of(job), Content.Of(written));
    }

    [Theory]
    [InlineData("'-c6'")]
    [InlineData("'--connections', '6'")]
    public void The_arguments_of_a_tool_cannot_replace_a_total(string arguments)
    {
        var fault = Assert.Single(TestJob.FaultsOf(Wrk("total", arguments)));

        Assert.Contains("each worker would make the whole load", fault.Message, StringComparison.Ordinal);
        TestJob.ReadValid(Wrk("each", arguments));
        TestJob.ReadValid(Wrk("total", "'-d', '5'"));
    }

    [Fact]
    public void Best_effort_waits_for_a_moved_part() => Assert.True(
        TestJob.ReadValid(Job("'onLoss': 'move'", Rate).Insert(1, "\"bestEffort\": {},"))
            .BestEffort!.WaitForAll);

    [Fact]
    public void A_job_that_moves_stops_soon_without_a_gate() => Assert.Equal(
        Duration.FromSeconds(15), TestJob.ReadValid(Job("'onLoss': 'move'", Rate)).StopWithoutGate);

    private static string Wrk(string load, string arguments) => $$"""
        { 'name': 'j', 'datacenters': { 'count': 3, 'load': '{{load}}' }, 'workflows': [
          { 'name': 'w', 'kind': 'wrk', 'duration': '10s', 'vus': 6,
            'tool': { 'url': 'http://h/', 'arguments': [{{arguments}}] } } ] }
        """.Replace('\'', '"');

    private static string Job(string datacenters, string load) => $$"""
        { 'name': 'j', 'datacenters': { {{datacenters}} }, 'workflows': [
          { 'name': 'w', 'kind': 'http', 'duration': '10s', {{load}}, 'http': { 'url': 'http://h/' } } ] }
        """.Replace('\'', '"');
}
