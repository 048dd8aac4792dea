using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Access;

namespace Hyperscale.Det.Tests.Shell.Cli.Operations;

public sealed class TokenCommandTests : IDisposable
{
    private readonly TokenSamples _samples = new();

    public void Dispose() => _samples.Dispose();

    [Fact]
    public async Task A_new_token_is_printed_once_and_valid_from_then_on()
    {
        var first = await RunAsync("ci", "--role", "read");
        var second = await RunAsync("me");

        Assert.Equal((0, 0, "", ""), (first.Code, second.Code, first.Error, second.Error));
        var tokens = _samples.Open();
        Assert.Equal(("ci", AccessRole.Read), NameAndRole(tokens.Find(first.Out.TrimEnd())!));
        Assert.Equal(("me", AccessRole.Submit), NameAndRole(tokens.Find(second.Out.TrimEnd())!));
        var saved = await File.ReadAllTextAsync(_samples.File, TestContext.Current.CancellationToken);
        Assert.DoesNotContain(first.Out.TrimEnd(), saved, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_name_has_one_token()
    {
        await RunAsync("ci");
        var saved = await File.ReadAllTextAsync(_samples.File, TestContext.Current.CancellationToken);
        var again = await RunAsync("ci");

        Assert.Equal((2, ""), (again.Code, again.Out));
        Assert.Contains("has a token of 'ci' already", again.Error, StringComparison.Ordinal);
        Assert.Equal(
            saved, await File.ReadAllTextAsync(_samples.File, TestContext.Current.CancellationToken));
    }

    private static (string Name, AccessRole Role) NameAndRole(AccessToken token) => (token.Name, token.Role);

    private async Task<CliResult> RunAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        using var errors = new StringWriter();
        var context = new CliContext(output, errors, false, false, 120, TimeProvider.System);
        var code = await CliProgram.RunAsync(["token", .. arguments, "--file", _samples.File], context);
        return new CliResult(code, output.ToString(), errors.ToString());
    }
}
