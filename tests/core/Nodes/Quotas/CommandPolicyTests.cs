using Hyperscale.Det.Jobs;
using Hyperscale.Det.Nodes.Quotas;

namespace Hyperscale.Det.Tests.Core.Nodes.Quotas;

public sealed class CommandPolicyTests
{
    private static readonly CommandPolicy Shared = new() { IsShared = true };

    [Theory]
    [InlineData("k6", true)]
    [InlineData("/usr/bin/k6", false)]
    [InlineData("k6x", false)]
    [InlineData("./k6", false)]
    [InlineData("./own.sh", true)]
    [InlineData("/opt/tests/a", true)]
    [InlineData("/opt/tests/b/a", false)]
    [InlineData("/opt/tests/..", false)]
    [InlineData("/opt/tests/../../bin/sh", false)]
    [InlineData("/opt/tests", false)]
    [InlineData("py-3", true)]
    [InlineData("ab-x-ba", true)]
    [InlineData("ab-ba", false)]
    public void A_star_stands_for_a_part_of_a_name_and_for_no_folder(string program, bool isAllowed)
    {
        var policy = Allowing("k6", "./own.sh", "/opt/tests/*", "py-*", "ab*-*-ba");

        Assert.Equal(isAllowed, policy.FindRefusal(Command(program)) is null);
    }

    [Fact]
    public void A_worker_that_only_its_user_reaches_runs_every_command_with_its_variables()
    {
        Assert.Null(CommandPolicy.Default.FindRefusal(Command("sh")));
        Assert.True(CommandPolicy.Default.SharesEnvironment(Command("sh")));
    }

    [Fact]
    public void Where_others_can_submit_a_command_is_refused_with_the_line_that_allows_it()
    {
        const string refusal = "this worker runs no commands, because others can submit jobs; to allow it, "
            + """the operator writes "commands": { "allowed": ["sh"] } into the cluster file or the """
            + "worker's node file, and starts the worker with the new file";

        Assert.Equal(refusal, Shared.FindRefusal(Command("sh")));
        Assert.Equal(
            refusal, CommandPolicy.Default.FindRefusal(Command("sh") with { IsFromSharedGate = true }));
    }

    [Fact]
    public void A_worker_without_a_file_names_the_option() => Assert.EndsWith(
        "start the cluster with --allow-command sh",
        (Shared with { IsEmbedded = true }).FindRefusal(Command("sh")), StringComparison.Ordinal);

    [Fact]
    public void The_advice_for_a_list_replaces_nothing_that_the_file_has() => Assert.Contains(
        """it allows k6; to allow it, the operator adds "sh" to commands.allowed in the""",
        Allowing("k6").FindRefusal(Command("sh")), StringComparison.Ordinal);

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void The_operator_or_another_user_lets_a_command_run_in_a_clean_environment(
        bool isAllowed, bool hasOtherUser)
    {
        var policy = Shared with { IsAllowed = isAllowed, HasOtherUser = hasOtherUser };

        Assert.Null(policy.FindRefusal(Command("sh")));
        Assert.False(policy.SharesEnvironment(Command("sh")));
    }

    [Fact]
    public void An_empty_list_turns_commands_off_also_for_another_user() => Assert.Contains(
        "it runs no commands", (Allowing() with { HasOtherUser = true }).FindRefusal(Command("sh")),
        StringComparison.Ordinal);

    [Fact]
    public void A_load_tool_is_a_command_and_the_own_generator_is_none()
    {
        var requests = Command("sh") with { Kind = WorkflowKind.Http, Exec = null };
        var tool = requests with { Kind = WorkflowKind.Tool, Tool = new(LoadTool.Wrk, null, "http://t", []) };

        Assert.NotNull(Shared.FindRefusal(tool));
        Assert.Null(Allowing("wrk").FindRefusal(tool));
        Assert.Null(Allowing().FindRefusal(requests));
    }

    private static CommandPolicy Allowing(params string[] programs) =>
        new() { IsAllowed = true, Programs = programs };

    private static WorkflowSpec Command(string program) =>
        Dispatch.Workflow() with { Kind = WorkflowKind.Exec, Http = null, Exec = new ExecSpec([program]) };
}
