using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Shell.Workloads.LoadTools;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

public sealed class CommandResultsTests
{
    [Fact]
    public async Task A_command_can_measure_and_write_its_results()
    {
        await using var attempts = new Attempts();
        var exited = await attempts.RunAsync(Measuring(
            "echo hello; echo '{ \"latenciesMs\": [1, 2, 3], \"errors\": { \"busy\": 1 } }' > r.json"));

        Assert.Null(exited.Fault);
        Assert.Equal((4, 1), (exited.Stats.Requests, exited.Stats.Errors));
        Assert.Equal(3, exited.Stats.Succeeded.Count);
        Assert.Equal("hello\n", Attempts.Text(exited));
    }

    [Theory]
    [InlineData("true", "results r.json: the command has not written it")]
    [InlineData("touch r.json", "results r.json: it is empty")]
    public async Task Results_that_are_missing_fail_the_attempt(string script, string fault)
    {
        await using var attempts = new Attempts();
        Assert.Equal(fault, (await attempts.RunAsync(Measuring(script))).Fault);
    }

    [Fact]
    public async Task A_command_that_fails_keeps_its_exit_code()
    {
        await using var attempts = new Attempts();
        var exited = await attempts.RunAsync(Measuring("exit 3"));

        Assert.Equal((3, null), (exited.ExitCode, exited.Fault));
    }

    [Fact]
    public void A_tool_that_is_not_installed_is_told_with_how_to_install_it()
    {
        var run = ToolRuns.Of(LoadTool.Hey);
        var order = new CommandConfig([], []) { Results = new ResultsConfig(run, null, 0) };
        using var results = CommandResults.Of(order, _ => { });

        Assert.Equal(
            "hey is not installed on this worker; install it there (apt install hey)",
            results.StartFault(ProgramStartException.Of("hey", ProgramStartException.NoSuchFile)));
        Assert.Equal("broken", results.StartFault(new ProgramStartException("broken")));
    }

    private static WorkflowSpec Measuring(string script)
    {
        var workflow = Attempts.Shell(script);
        return workflow with { Exec = workflow.Exec! with { Results = "r.json" } };
    }
}
