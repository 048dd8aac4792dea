using System.Diagnostics;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Packaging;

/// <summary>The script that restarts a host's nodes, with a clock that counts its sleeps.</summary>
[NeedsLinux]
public sealed class RestartScriptTests
{
    [Theory]
    [InlineData("is catching up: it lacks $((100 - second / 30)) files", 0)]
    [InlineData("is catching up: it lacks 100 files", 1)]
    [InlineData("reaches no quorum: no answer from gate-$second", 1)]
    public async Task It_waits_longer_than_a_minute_only_while_a_node_catches_up(string status, int code)
    {
        var script = $$"""
            second=0
            sleep() { second=$((second + 1)); }
            systemctl() {
                case $* in
                    *"state active"*) echo hyperscale-gate@1.service ;;
                    show*) if [ $second -ge 100 ]; then echo ready; else echo "gate-1 {{status}}"; fi ;;
                esac
            }
            . "$0"
            """;
        var restart = Path.Combine(Examples.Directory, "../packaging/deb/restart");
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", script, restart, "gate"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;

        await shell.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.Equal(code, shell.ExitCode);
    }
}
