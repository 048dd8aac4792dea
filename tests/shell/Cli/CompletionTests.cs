using System.Diagnostics;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>What shells offer for half a command line.</summary>
public sealed class CompletionTests
{
    // What bash does for a line when somebody presses Tab.
    private const string Bash = """
        source <(hyperscale completion bash)
        COMP_LINE='hyperscale sta' COMP_POINT=14
        _hyperscale
        echo ${COMPREPLY[@]}
        """;

    private const string Fish = """
        hyperscale completion fish | source
        complete --do-complete 'hyperscale sta'
        """;

    [Theory]
    [InlineData("hyperscale sta", "status")]
    [InlineData("hyperscale completion ", "bash fish zsh")]
    [InlineData("hyperscale watch --g", "--gate")]
    [InlineData("hyperscale status --cl", "--cluster")]
    // The shell offers files where the program offers nothing.
    [InlineData("hyperscale submit ", "")]
    [InlineData("hyperscale submit job", "")]
    [InlineData("hyperscale gate --config ", "")]
    [InlineData("hyperscale watch --gate ", "")]
    public async Task The_program_offers_commands_values_and_options(string line, string offers)
    {
        using var output = new StringWriter();
        var context = new CliContext(output, TextWriter.Null, false, false, 120, TimeProvider.System);

        Assert.Equal(0, await CliProgram.RunAsync(["[suggest]", line], context));
        Assert.Equal(offers, output.ToString().Replace('\n', ' ').TrimEnd());
    }

    [Theory]
    [InlineData("bash", Bash)]
    [InlineData("fish", Fish)]
    [NeedsLinux]
    [Slow]
    public async Task Shells_ask_the_program(string shell, string script)
    {
        Missing.SkipWhen(!File.Exists($"/usr/bin/{shell}"), $"{shell} is not installed");
        var start = new ProcessStartInfo(shell, ["-c", script]) { RedirectStandardOutput = true };
        var program = Path.GetDirectoryName(WorkloadProgram.Own.Path);
        start.Environment["PATH"] = $"{program}:{Environment.GetEnvironmentVariable("PATH")}";
        using var process = Process.Start(start)!;

        Assert.Equal("status", (await process.StandardOutput.ReadToEndAsync()).Trim());
    }
}
