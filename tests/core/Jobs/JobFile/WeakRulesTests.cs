namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

public sealed class WeakRulesTests
{
    [Theory]
    [InlineData("errorRate < 1", "it allows 100%")]
    [InlineData("dropRate <= 0.5", "it allows 50%")]
    [InlineData("checkRate > 0.05", "it lets 95% of the checks fail")]
    [InlineData("requests >= 0", "no value is below 0")]
    [InlineData("p95Ms < 3000", "requests time out after 2s")]
    [InlineData("waiting.p95Ms < 3000", "requests time out after 2s")]
    [InlineData("checkRate <= 1", "no share is above 1")]
    [InlineData("p0.95Ms < 200", "it judges only the fastest 0.95%")]
    [InlineData("errorRate < 0.49", null)]
    [InlineData("errorRate > 0.9", null)]
    [InlineData("checkRate > 0.5", null)]
    [InlineData("requests > 0", null)]
    [InlineData("maxMs < 2000", null)]
    [InlineData("run.p95Ms < 3000", null)]
    [InlineData("requests < 3000", null)]
    public void A_threshold_that_can_hardly_fail_gets_a_note(string threshold, string? why) =>
        ExpectNote(threshold, "'status': 200", "$.thresholds[0]", why);

    [Theory]
    [InlineData("'latency': '3s'", "requests time out after 2s")]
    [InlineData("'json': '$.items', 'count': { 'atLeast': 0 }", "no count is below 0")]
    [InlineData("'latency': '1s'", null)]
    [InlineData("'latency': '3s', 'not': true", null)]
    [InlineData("'json': '$.items', 'count': { 'atLeast': 0, 'atMost': 5 }", null)]
    public void A_check_that_can_hardly_fail_gets_a_note(string check, string? why) =>
        ExpectNote("p95Ms < 200", check, "$.workflows[0].steps[0].check", why);

    private static void ExpectNote(string threshold, string check, string path, string? why)
    {
        var notes = TestJob.NotesOf($$"""
            { 'name': 'j', 'thresholds': ['{{threshold}}'],
              'workflows': [{ 'name': 'w', 'kind': 'http', 'duration': '10s', 'rate': 1,
                'steps': [{ 'url': 'http://h/', 'timeout': '2s', 'check': { 'c': { {{check}} } } }] }] }
            """.Replace('\'', '"'));

        Assert.Equal(why is null ? [] : [path], notes.Select(note => note.Path));
        Assert.All(notes, note =>
            Assert.Contains($"can hardly fail, because {why}", note.Message, StringComparison.Ordinal));
    }
}
