using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Targets;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile.Json;

public sealed class JobUrlUseTests
{
    [Fact]
    public void Every_URL_with_a_known_host_is_checked_at_its_place()
    {
        var faults = Faults("""
            { "name": "a", "variables": { "host": "evil.example", "id": { "oneOf": ["1", "2"] } },
              "workflows": [
                { "name": "b", "kind": "http", "duration": "1s", "vus": 1, "steps": [
                  { "url": "http://good.example/" },
                  { "url": "http://${host}/${id}" },
                  { "url": "http://evil.example:81/" },
                  { "webSocket": { "url": "wss://evil.example/chat" } },
                  { "url": "http://good.example${id}/" } ] },
                { "name": "c", "duration": "1s", "vus": 1, "kind": "wrk",
                  "tool": { "url": "https://[::1]/" } } ] }
            """);

        Assert.Equal(
            [
                "$.workflows[0].steps[1].url evil.example 80",
                "$.workflows[0].steps[2].url evil.example 81",
                "$.workflows[0].steps[3].webSocket.url evil.example 443",
                "$.workflows[1].tool.url ::1 443",
            ],
            faults.Select(Shown));
    }

    [Fact]
    public void The_target_of_a_job_is_checked()
    {
        var fault = Assert.Single(Faults("""
            { "name": "a", "workflows": [
              { "name": "b", "kind": "http", "duration": "1s", "vus": 1,
                "http": { "url": "${TARGET}/x" } } ] }
            """, "https://10.0.0.1?a=b"));

        Assert.Equal("$.workflows[0].http.url", fault.Path);
        Assert.Equal(
            "sends load to \"10.0.0.1\", port 443, which this cluster does not allow; allowed are "
            + "good.example",
            fault.Message);
    }

    private static string Shown(JobFault fault)
    {
        var words = fault.Message.Split('"', ',');
        return $"{fault.Path} {words[1]} {words[3].Split(' ')[^1]}";
    }

    private static List<JobFault> Faults(string job, string? target = null)
    {
        var (faults, urls) = (new List<JobFault>(), new List<JobUrlUse>());
        JobSpecReader.Read(Encoding.UTF8.GetBytes(job), target, faults, [], [], urls);
        Assert.Empty(faults);
        return [.. JobUrlUse.Forbidden(urls, AllowedTargets.TryParse(["good.example"], out _)!)];
    }
}
