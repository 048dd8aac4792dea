using Hyperscale.Det.Jobs;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Workloads;

/// <summary>Commands of jobs on a worker whose operator limits them.</summary>
public sealed class CommandRulesTests
{
    private const string NotRoot = "only root can become another user";

    [Theory]
    [InlineData("k6", true)]
    [InlineData("/usr/bin/k6", false)]
    [InlineData("k6x", false)]
    [InlineData("./k6", false)]
    [InlineData("/opt/tests/a", true)]
    [InlineData("/opt/tests/b/a", false)]
    [InlineData("/opt/tests/../../bin/sh", false)]
    [InlineData("/opt/tests", false)]
    [InlineData("py-3", true)]
    public void A_star_stands_for_a_part_of_a_name_and_for_no_folder(string program, bool isAllowed) =>
        Assert.Equal(isAllowed, new CommandRules(["k6", "/opt/tests/*", "py-*"], null).Allows(program));

    [Fact]
    public async Task A_command_that_is_not_allowed_does_not_run()
    {
        await using var attempts = new Attempts(rules: Rules(["k6", "wrk"]));
        var exited = await attempts.RunAsync(Attempts.Shell("echo ran"));

        Assert.Equal("this worker does not allow the command sh; it allows k6, wrk", exited.Fault);
        Assert.Equal("", Attempts.Text(exited));
    }

    [Fact]
    public void A_load_tool_is_a_command()
    {
        var workflow = Attempts.Exec("true") with
        {
            Kind = WorkflowKind.Tool,
            Exec = null,
            Tool = new ToolSpec(LoadTool.Wrk, null, "http://127.0.0.1/", []),
        };

        Assert.Equal(
            "this worker does not allow the command wrk; it runs no commands", Rules([]).FaultOf(workflow));
        Assert.Null(Rules(["wrk"]).FaultOf(workflow));
        Assert.Null(Rules([]).FaultOf(Attempts.Http("http://127.0.0.1/", 100, vus: 1)));
    }

    [Fact]
    public async Task A_limited_command_gets_a_folder_of_its_own_and_few_variables()
    {
        Environment.SetEnvironmentVariable("SECRET_OF_A_TEST", "1");
        await using var attempts = new Attempts(rules: Rules(null));
        var exited = await attempts.RunAsync(Attempts.Shell("pwd; stat -c %a .; env"));
        Environment.SetEnvironmentVariable("SECRET_OF_A_TEST", null);

        var lines = Attempts.Text(exited).TrimEnd().Split('\n');
        Assert.Equal("700", lines[1]);
        Assert.Contains($"TMPDIR={lines[0]}", lines);
        Assert.False(Directory.Exists(lines[0]));
        // The shell adds the last ones.
        string[] known = ["PATH", "HOME", "LANG", "TZ", "TMPDIR", "PWD", "OLDPWD", "SHLVL", "_"];
        Assert.DoesNotContain(
            lines[2..].Select(line => line.Split('=')[0]),
            name => !known.Contains(name) && !name.StartsWith("HYPERSCALE_", StringComparison.Ordinal));
    }

    [Fact]
    [NeedsNative]
    public async Task A_command_runs_as_the_user_that_the_operator_names()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, NotRoot);
        var user = NativeUsers.Find("nobody")!;
        await using var attempts = new Attempts(rules: Rules(null) with { User = user });
        var exited = await attempts.RunAsync(Attempts.Shell(
            "id -u; id -G; echo $HOME; echo a > file && cat file; echo b > /dev/stdout; "
            + "grep -E '^(NoNewPrivs|CapEff)' /proc/self/status; kill -0 $PPID && echo supervised"));

        Assert.Null(exited.Fault);
        Assert.Equal(
            $"{user.Id}\n{string.Join(' ', user.Groups)}\n{user.Home}\na\nb\n"
            + "CapEff:\t0000000000000000\nNoNewPrivs:\t1\nsupervised\n",
            Attempts.Text(exited));
    }

    [Fact]
    [NeedsNative]
    public async Task A_command_of_another_user_can_be_killed()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, NotRoot);
        var rules = Rules(null) with { User = NativeUsers.Find("nobody") };
        await using var attempts = new Attempts(rules: rules);
        var mark = $"6{Random.Shared.Next(100_000, 999_999)}";
        var attempt = attempts.Start(Attempts.Shell($"trap '' TERM; setsid sleep {mark} & sleep {mark}; :"));
        await Attempts.UntilAsync(() => Attempts.Living(mark) == 2, "both sleep");
        attempts.Stop(attempt, WorkloadSignal.Terminate);
        attempts.Stop(attempt, WorkloadSignal.Kill);

        Assert.Null((await attempts.EndOf(attempt)).Fault);
        Assert.Equal(0, Attempts.Living(mark));
    }

    [Fact]
    [NeedsLinux]
    public void A_user_that_the_host_does_not_have_is_not_found() =>
        Assert.Null(NativeUsers.Find("no-such-user-of-a-test"));

    private static WorkloadRules Rules(IReadOnlyList<string>? allowed) =>
        new(null, new CommandRules(allowed, null), null);
}
