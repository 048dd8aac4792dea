using Hyperscale.Det.Sim.Cli;
using Hyperscale.Det.Tests.Sim;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary><c>explore --coyote</c> as its users run it.</summary>
[Slow]
public sealed class CommandTests : IDisposable
{
    private const string Searched = "duplicate-submissions";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("schedules");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public Task Another_process_replays_a_saved_schedule() =>
        FindAndReplay(["--planted"], SimCommands.Ok, [], "broken: KeyHasOneAnswer");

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
    [InlineData("--coyote --bound 1 --strategy pct", "--strategy has no effect with --bound")]
    [InlineData("--coyote --strategy luck", "fair-pct")]
    public async Task A_wrong_option_is_refused_with_the_reason(string options, string reason)
    {
        var (exitCode, output) = await SimCall.Run(["explore", .. options.Split(' ')]);

        Assert.Equal(SimCommands.Usage, exitCode);
        Assert.Contains(reason, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_search_says_its_bound_and_that_it_has_not_ended()
    {
        var (exitCode, output) = await Search("--bound", "2", "--iterations", "3");

        Assert.True(exitCode == SimCommands.Ok, output);
        Assert.Contains("the first 3 schedules", output, StringComparison.Ordinal);
        Assert.Contains("the search did not end", output, StringComparison.Ordinal);
        Assert.Contains("at most: departures: 2,", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_coverage_report_has_the_states_of_the_monitors()
    {
        var (exitCode, output) = await Search("--iterations", "3", "--coverage");

        Assert.True(exitCode == SimCommands.Ok, output);
        var report = File.ReadAllText(Path.Combine(_folder.FullName, $"{Searched}.coverage.txt"));
        Assert.Contains("State: AnswerIsOwed", report, StringComparison.Ordinal);
        Assert.Contains("ConnectionActor", report, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("clusters with repeated keys", "another program", "this version has no program")]
    [InlineData(
        "clusters with repeated keys, a-pending-key-is-free", "clusters with every trouble",
        "the nodes leave this schedule")]
    [InlineData("sp(Pause)", "sp(Sleep)", "is damaged")]
    [InlineData("\"Settings\"", "\"Other\"", "is damaged")]
    [InlineData("next(", "nest(", "is damaged")]
    [InlineData("seed 1", "seed 99999999991", "is no trace")]
    [InlineData("]", "", "is no trace")]
    public async Task A_trace_that_does_not_fit_is_refused(string text, string changed, string reason)
    {
        await Search("--planted");
        var file = Assert.Single(_folder.GetFiles("*.schedule")).FullName;
        File.WriteAllText(file, File.ReadAllText(file).Replace(text, changed, StringComparison.Ordinal));

        var (exitCode, output) = await SimCall.Run("explore", "--coyote", "--replay", file);

        Assert.Equal(SimCommands.Usage, exitCode);
        Assert.Contains(reason, output, StringComparison.Ordinal);
    }

    private Task<(int ExitCode, string Output)> Search(params string[] options) => SimCall.Run(
    [
        "explore", "--coyote", "--suite", Searched, "--schedules", _folder.FullName, "--jobs", "1",
        .. options,
    ]);

    private async Task FindAndReplay(string[] search, int exitCode, string[] replay, string rule)
    {
        var found = await Search(search);
        Assert.True(found.ExitCode == exitCode, found.Output);
        var file = Assert.Single(_folder.GetFiles("*.schedule")).FullName;

        var again = await SimProcess.Run(["explore", "--coyote", "--replay", file, .. replay]);

        Assert.True(again.ExitCode == SimCommands.Failed, again.Output);
        Assert.Contains(rule, again.Output, StringComparison.Ordinal);
        Assert.Contains("<- request 1: SubmitJob", again.Output, StringComparison.Ordinal);
        Assert.Matches(
            @"(?s)oldest first:\s+step \d+, .* core/\S+\.cs:\d+: .*\n"
            + @"to see it as a page:\s+hyperscale-sim explore [^\n]+ --html run\.html\s*$",
            again.Output);
    }
}
