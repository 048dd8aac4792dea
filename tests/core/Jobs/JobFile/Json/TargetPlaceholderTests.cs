namespace Hyperscale.Det.Tests.Core.Jobs.JobFile.Json;

public sealed class TargetPlaceholderTests
{
    [Theory]
    [InlineData("http://h", "${TARGET}", "http://h")]
    [InlineData("http://h", "${TARGET}/a?b=2", "http://h/a?b=2")]
    [InlineData("http://h/", "${TARGET}/a", "http://h/a")]
    [InlineData("http://h/", "${TARGET}:81/a", "http://h:81/a")]
    [InlineData("http://h/base", "${TARGET}/a", "http://h/base/a")]
    [InlineData("http://h/base/", "${TARGET}/a", "http://h/base/a")]
    [InlineData("http://h/base/", "${TARGET}", "http://h/base/")]
    [InlineData("http://h/base/", "${TARGET}?b=2", "http://h/base/?b=2")]
    [InlineData("http://h/base?key=1", "${TARGET}", "http://h/base?key=1")]
    [InlineData("http://h/base?key=1", "${TARGET}/a", "http://h/base/a?key=1")]
    [InlineData("http://h/base?key=1", "${TARGET}/a?b=2", "http://h/base/a?key=1&b=2")]
    [InlineData("http://h/base?key=1", "${TARGET}?b=2", "http://h/base?key=1&b=2")]
    [InlineData("http://h/base/?key=1", "${TARGET}/a?b=2", "http://h/base/a?key=1&b=2")]
    [InlineData("http://h/base/?key=a/", "${TARGET}/a/?b=2?c", "http://h/base/a/?key=a/&b=2?c")]
    [InlineData("http://h?key=1", "${TARGET}/a", "http://h/a?key=1")]
    [InlineData("http://h/?", "${TARGET}/a", "http://h/a")]
    public void What_follows_the_target_continues_its_path_and_its_query(
        string target, string url, string filled) =>
        Assert.Equal(filled, TestJob.ReadValid(TestJob.With("$.workflows[0].http.url", $"'{url}'"), target)
            .Workflows[0].Http!.Url);

    [Fact]
    public void In_a_longer_text_the_query_of_the_target_ends_its_url()
    {
        const string Body = "see <${TARGET}/a> or ${TARGET}, ${TARGET}/b?c=1 and more";
        var json = TestJob.With("$.workflows[0].http.body", $"'{Body}'");
        Assert.Equal(
            "see <http://h/a?key=1> or http://h?key=1, http://h/b?key=1&c=1 and more",
            TestJob.ReadValid(json, "http://h?key=1").Workflows[0].Http!.Body);
    }
}
