using Hyperscale.Det.Sim.Cli;
using Hyperscale.Det.Tests.Sim;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary><c>explore --coyote</c> as its users run it.</summary>
public sealed class CommandTests : IDisposable
{
    private const string Searched = "duplicate-submissions";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("schedules");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public Task Another_process_replays_a_saved_schedule() =>
        FindAndReplay(["--planted"], SimCommands.Ok, [], "broken: one-job-per-");

    // It compiles core twice.
    [Fact(Explicit = true)]
    public Task A_mutant_is_found_and_replayed()
    {
        string[] mutant = ["--mutant", "a-known-key-is-free"];
        return FindAndReplay(mutant, SimCommands.Failed, mutant, "broken");
    }

    [Theory]
    [InlineData("--iterations 3", "--iterations needs --coyote")]
    [InlineData("--coyote --views 2", "--views has no effect with --coyote")]
    [InlineData("--coyote --complete 1 --planted", "--planted has no effect with --complete")]
    [InlineData("--coyote --strategy luck", "fair-pct")]
    public async Task A_wrong_option_is_refused_with_the_reason(string options, string reason)
    {
        var (exitCode, output) = await SimCall.Run(["explore", .. options.Split(' ')]);

        Assert.Equal(SimCommands.Usage, exitCode);
        Assert.Contains(reason, output, StringComparison.Ordinal);
    }

    private async Task FindAndReplay(string[] search, int exitCode, string[] replay, string rule)
    {
        var found = await SimCall.Run(
            ["explore", "--coyote", "--suite", Searched, "--schedules", _folder.FullName, .. search]);
        Assert.True(found.ExitCode == exitCode, found.Output);
        var file = Assert.Single(_folder.GetFiles()).FullName;

        var again = await SimProcess.Run(["explore", "--coyote", "--replay", file, .. replay]);

        Assert.True(again.ExitCode == SimCommands.Failed, again.Output);
        Assert.Contains(rule, again.Output, StringComparison.Ordinal);
        Assert.Contains("<- request 1: SubmitJob", again.Output, StringComparison.Ordinal);
    }
}
