using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

/// <summary>A target must decide where load goes, and the built-in one must be named.</summary>
public sealed class TargetTests
{
    private const string Staging = "http://staging.test";
    private const string Http = "'kind': 'http', 'vus': 1";
    private const string ToProduction = Http + ", 'http': { 'url': 'http://prod.test/' }";
    private const string ToTarget = Http + ", 'http': { 'url': '${TARGET}/' }";
    private const string Base = "'variables': { 'base': '${TARGET}/v2' },";
    private const string LogIn = "[{ 'url': '${TARGET}/login', 'extract': { 'next': '$.next' } }]";

    [Theory]
    [InlineData("", ToProduction)]
    [InlineData("/* ${TARGET} */", ToProduction)]
    [InlineData("", Http + ", 'http': { 'url': 'http://staging.test/' }")]
    [InlineData("", Http + ", 'http': { 'url': 'http://prod.test/', 'headers': { 'Origin': '${TARGET}' } }")]
    [InlineData("", Http + ", 'http': { 'url': 'http://prod.test/', 'body': '${TARGET}' }")]
    [InlineData("", Http + ", 'steps': [{ 'name': '${TARGET}', 'url': 'http://prod.test/' }]")]
    [InlineData("", Http + ", 'steps': [{ 'url': 'http://prod.test/?back=${TARGET}' }]")]
    [InlineData("", Http + ", 'steps': [{ 'url': 'http://${vu}.prod.test/?back=${TARGET}' }]")]
    [InlineData(Base, ToProduction)]
    [InlineData(Base, Http + ", 'steps': [{ 'url': 'http://prod.test/${base}' }]")]
    [InlineData(Base + "'data': { 'rows': 'a.csv' },", Http + ", 'steps': [{ 'url': '${rows.a}/${base}' }]")]
    [InlineData($"'before': {LogIn},", ToProduction)]
    [InlineData($"'after': {LogIn},", ToProduction)]
    [InlineData("", Http + ", 'setup': " + LogIn + ", 'steps': [{ 'url': 'http://prod.test${next}' }]")]
    [InlineData(Base, "'kind': 'exec', 'exec': { 'command': ['true'] }")]
    [InlineData("", "'kind': 'wrk', 'vus': 1, 'tool': { 'url': 'http://prod.test/?a=${TARGET}' }")]
    public void A_target_that_gets_no_load_is_refused(string job, string workflow)
    {
        var fault = Assert.Single(Read(job, workflow, Staging));

        Assert.StartsWith("--target has no effect, because the load goes to ", fault.Message);
    }

    [Theory]
    [InlineData("", ToTarget)]
    [InlineData("", Http + ", 'http': { 'url': '${TARGET}:8443/' }")]
    [InlineData("", Http + ", 'http': { 'url': 'http://prod.test/', 'proxy': '${TARGET}:3128' }")]
    [InlineData("", Http + ", 'steps': [{ 'url': 'http://login.test/' }, { 'url': '${TARGET}/' }]")]
    [InlineData("", Http + ", 'steps': [{ 'webSocket': { 'url': '${TARGET}/chat' } }]")]
    [InlineData("", Http + ", 'steps': [{ 'forEach': ['${TARGET}/a'], 'url': '${item}' }]")]
    [InlineData("", Http + ", 'setup': " + LogIn + ", 'steps': [{ 'url': '${next}' }]")]
    [InlineData($"'before': {LogIn},", Http + ", 'steps': [{ 'url': '${next}/a' }]")]
    [InlineData(Base, Http + ", 'http': { 'url': '${base}/a' }")]
    [InlineData(Base, Http + ", 'http': { 'url': '${lower(base)}/a' }")]
    [InlineData("'variables': { 'a': { 'oneOf': ['${TARGET}/a'] } },", Http + ", 'http': { 'url': '${a}' }")]
    [InlineData("", "'kind': 'exec', 'exec': { 'command': ['curl', '--url=${TARGET}'] }")]
    [InlineData("", "'kind': 'wrk', 'vus': 1, 'tool': { 'url': '${TARGET}' }")]
    [InlineData("", "'kind': 'k6', 'tool': { 'script': 'a.js', 'arguments': ['-e', 'A=${TARGET}'] }")]
    [InlineData(Base, "'kind': 'k6', 'tool': { 'script': 'a.js' }")]
    public void A_target_that_can_get_load_is_accepted(string job, string workflow) =>
        Assert.Empty(Read(job, workflow, Staging));

    [Theory]
    [InlineData(Staging)]
    [InlineData("builtin")]
    public void The_own_target_of_a_job_must_get_load_too(string target)
    {
        var expected = new JobFault(
            "$.target",
            "has no effect, because the load goes to prod.test:80; begin the URLs of the load with "
            + "${TARGET}, or remove the target");

        Assert.Equal([expected], Read($"'target': '{target}',", ToProduction, target: null));
    }

    [Fact]
    public void Without_a_target_the_fault_names_each_way_to_give_one()
    {
        var message = Assert.Single(Read("", ToTarget, target: null)).Message;

        Assert.Contains("--target URL", message);
        Assert.Contains("--target builtin", message);
        Assert.Contains("'target: builtin'", message);
    }

    [Theory]
    [InlineData("'target': 'builtin',", null)]
    [InlineData("", "builtin")]
    public void Only_a_command_can_give_builtin_an_address(string job, string? target) => Assert.Contains(
        "a running cluster has no built-in test server", Assert.Single(Read(job, ToTarget, target)).Message);

    [Fact]
    public void A_given_target_overrides_builtin()
    {
        var job = JobSpecReader.Read(ToFile("'target': 'builtin',", ToTarget), Staging, []);

        Assert.Equal("http://staging.test/", job?.Workflows[0].Http?.Url);
    }

    [Theory]
    [InlineData("", ToTarget, true)]
    [InlineData("'target': 'builtin',", ToTarget, true)]
    [InlineData("'target': 'http://a.test',", ToTarget, false)]
    [InlineData("", Http + ", 'steps': [{ 'name': '${TARGET}', 'url': 'http://prod.test/' }]", false)]
    public void A_job_needs_a_target_if_it_has_no_URL_for_the_placeholder(
        string job, string workflow, bool needsTarget) =>
        Assert.Equal(needsTarget, JobSpecReader.NeedsTarget(ToFile(job, workflow)));

    private static List<JobFault> Read(string job, string workflow, string? target)
    {
        var faults = new List<JobFault>();
        JobSpecReader.Read(ToFile(job, workflow), target, faults);
        return faults;
    }

    private static byte[] ToFile(string job, string workflow) => Encoding.UTF8.GetBytes(
        $$"""{ 'name': 'j', {{job}} 'workflows': [{ 'name': 'w', 'duration': '1s', {{workflow}} }] }"""
            .Replace('\'', '"'));
}
