namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>Wrong arguments: one line that names what, and what is allowed, and exit code 2.</summary>
public sealed class ArgumentTests
{
    [Theory]
    [InlineData("--verbose", "no command given; use one of new, convert, validate, try, preview, run,")]
    [InlineData("tagret", "unknown command 'tagret'; use one of new, convert")]
    [InlineData("submit", "Required argument 'JOB' missing for command: 'submit'.")]
    [InlineData("try a.json b.json", "Unrecognized command or argument 'b.json'.")]
    [InlineData("jobs --nope", "Unrecognized command or argument '--nope'.")]
    [InlineData("gate", "Option '--config' is required.")]
    [InlineData("token ci --role admin", "--role: 'admin' is not a role; use read, submit or operate")]
    [InlineData("status", "give either a job's ID or --cluster")]
    [InlineData("status 012-0000000042 --cluster", "give either a job's ID or --cluster")]
    [InlineData("status seven", "'seven' is not a job id; use one such as 012-0000000042")]
    [InlineData("jobs --limit", "Required argument missing for option: '--limit'.")]
    [InlineData("jobs --limit 0", "--limit: '0' is not allowed; use a whole number from 1 to 1000")]
    [InlineData("jobs --gate gate-1:8400", "--gate: 'gate-1:8400' is not a URL; use one such as http://127")]
    [InlineData("target --port 70000", "--port: '70000' is not allowed; use a whole number from 0 to")]
    [InlineData("target --latency fast", "--latency: 'fast' is not allowed; use a duration such as 250ms")]
    [InlineData("target --jitter 2h", "at most 60 seconds")]
    [InlineData("target --error-rate 1.5", "--error-rate: '1.5' is not allowed; use a number from 0 to 1")]
    [InlineData("target --error-rate 0.0001", "in steps of 0.001")]
    [InlineData("dev --http localhost", "--http: 'localhost' is not allowed; use an IP address and port")]
    [InlineData("dev --gates 0", "--gates: '0' is not allowed; use a whole number from 1 to")]
    [InlineData("run a.json --gate http://g:1 --workers 2", "--workers cannot be used with --gate")]
    [InlineData("run a.json --tolerance 5%", "--tolerance needs --baseline")]
    [InlineData("run a.json --baseline b.json --tolerance 0.1", "'0.1' is not allowed; use 0% to 1000%")]
    [InlineData("submit a.json --baseline b.json", "--baseline needs --wait")]
    [InlineData("limit a.json", "--max is missing; name the highest load")]
    [InlineData("limit a.json --max 0", "--max: '0' is not allowed; use a number above 0")]
    [InlineData("limit a.json --max 9 --step 10ms", "--step: '10ms' is not allowed; use 1s to 30m")]
    [InlineData("validate no-such-file.json", "no-such-file.json: does not exist; ")]
    [InlineData("worker --config no-such-file.json", "no-such-file.json cannot be read: ")]
    [InlineData("try job.yaml --target wss://chat.example", "write https:// in place of wss://")]
    public async Task A_wrong_argument_is_named_with_what_is_allowed(string arguments, string expected)
    {
        if (!OperatingSystem.IsLinux() && arguments.Split(' ')[0] is "gate" or "worker")
            expected = "works only on Linux";
        var (code, output, errors) = await CliCall.RunAsync(
            arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal(2, code);
        Assert.Equal("", output);
        var line = Assert.Single(errors.TrimEnd('\n').Split('\n'));
        Assert.StartsWith("hyperscale: ", line, StringComparison.Ordinal);
        Assert.Contains(expected, line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_wrong_arguments_are_two_lines()
    {
        var (code, _, errors) = await CliCall.RunAsync("target", "--port", "x", "--latency", "y");

        Assert.Equal(2, code);
        Assert.Equal(2, errors.TrimEnd('\n').Split('\n').Length);
    }
}
