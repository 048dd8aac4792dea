using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Workloads;

/// <summary>The <c>url</c> of a load tool on a worker whose operator limits the targets.</summary>
public sealed class ToolTargetTests
{
    [Theory]
    [InlineData("127.0.0.1", "http://127.0.0.1:8080/", null)]
    [InlineData("::1", "http://[::1]:8080/", null)]
    [InlineData("localhost 127.0.0.0/8 ::1", "http://localhost/", null)]
    [InlineData("127.0.0.1:80", "https://127.0.0.1/", "sends no load to 127.0.0.1, port 443")]
    [InlineData("*", "http://localhost/", "port 80, because allowedTargets lacks its address")]
    [InlineData("*", "http://2130706433/", "sends no load to 127.0.0.1, port 80")]
    public void The_host_and_each_of_its_addresses_must_be_allowed(string list, string url, string? fault)
    {
        var found = RulesOf(list).FaultOf(Tool(url));

        if (fault is null) Assert.Null(found);
        else Assert.Contains(fault, found, StringComparison.Ordinal);
    }

    private static WorkloadRules RulesOf(string list) =>
        WorkloadRules.None with { Targets = AllowedTargets.TryParse(list.Split(' '), out _)! };

    private static WorkflowSpec Tool(string url) => Attempts.Exec("true") with
    {
        Kind = WorkflowKind.Tool,
        Exec = null,
        Tool = new ToolSpec(LoadTool.Wrk, null, url, []),
    };
}
