using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Quotas;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Workloads;

/// <summary>Commands of jobs on a worker whose operator limits them.</summary>
public sealed class CommandRulesTests
{
    private const string NotRoot = "only root can become another user";

    private static readonly WorkloadRules Allowing = new(null, new CommandPolicy { IsAllowed = true }, null);

    [Fact]
    [NeedsNative]
    public async Task An_allowed_command_finds_no_variable_of_the_operator_in_its_supervisor()
    {
        Environment.SetEnvironmentVariable("SECRET_OF_AN_OPERATOR", "1");
        await using var attempts = new Attempts(rules: Allowing);
        var exited = await attempts.RunAsync(Attempts.Shell("tr '\\0' '\\n' < /proc/$PPID/environ"));
        Environment.SetEnvironmentVariable("SECRET_OF_AN_OPERATOR", null);

        Assert.Contains("PATH=", Attempts.Text(exited), StringComparison.Ordinal);
        Assert.DoesNotContain("SECRET_OF_AN_OPERATOR", Attempts.Text(exited), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_limited_command_gets_a_folder_of_its_own_and_few_variables()
    {
        Environment.SetEnvironmentVariable("SECRET_OF_A_TEST", "1");
        await using var attempts = new Attempts(rules: Allowing);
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
        await using var attempts = new Attempts(rules: Allowing with { User = user });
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
        var rules = Allowing with { User = NativeUsers.Find("nobody") };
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
}
