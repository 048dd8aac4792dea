using System.Text;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Http;

namespace Hyperscale.Det.Tests.Shell.Node.Access;

public sealed class AccessTokensTests : IDisposable
{
    private readonly TokenSamples _samples = new();
    private readonly CollectedLog _log = new();

    public void Dispose() => _samples.Dispose();

    [Fact]
    public void A_file_that_was_changed_is_read_again()
    {
        var tokens = _samples.OfEachRole(_log);
        _samples.Write(TokenSamples.Named("ci", AccessRole.Submit));
        _samples.Time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal("ci", tokens.Find("ci")?.Name);
        Assert.Null(tokens.Find("read"));
        Assert.Equal($"{_samples.File}: has changed; 1 tokens are valid from now on", _log.Lines.Single());
    }

    [Theory]
    [InlineData("""{ "tokens": [ { "name": "ci", """)]
    [InlineData("")]
    [InlineData(null)]
    public void A_damaged_or_missing_file_leaves_the_earlier_tokens_valid_and_is_logged_once(string? text)
    {
        var tokens = _samples.OfEachRole(_log);
        if (text is null) File.Delete(_samples.File);
        else File.WriteAllText(_samples.File, text);
        for (var i = 0; i < 3; i++)
        {
            _samples.Time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(AccessRole.Operate, tokens.Find("operate")?.Role);
        }

        var line = Assert.Single(_log.Lines);
        Assert.StartsWith(_samples.File, line, StringComparison.Ordinal);
        Assert.EndsWith("the tokens that were valid before stay valid", line, StringComparison.Ordinal);
    }

    [Fact]
    public void A_written_file_is_read_as_it_was()
    {
        var token = TokenSamples.Named("ci", AccessRole.Read) with
        {
            JobsPerMinute = 3,
            OpenJobs = 2,
            JobFileBytes = 1000,
        };
        _samples.Write(token);

        Assert.Equal(token, _samples.Open().Find("ci"));
    }

    [Fact]
    public void Every_fault_of_a_file_is_told()
    {
        const string Text = """
            { "tokens": [
              { "name": "c i", "role": "admin", "sha256": "12" },
              { "name": "ci", "role": "read", "openJobs": 0, "owner": "me" } ] }
            """;
        var fault = Assert.Throws<ConfigException>(
            () => TokensFile.Parse(Encoding.UTF8.GetBytes(Text), "tokens.json"));

        Assert.Equal(
            [
                "$.tokens[0].name", "$.tokens[0].role", "$.tokens[0].sha256",
                "$.tokens[1].sha256", "$.tokens[1].openJobs", "$.tokens[1].owner",
            ],
            fault.Message.Split('\n').Select(line => line.Split(": ")[1]));
    }

    [Fact]
    public void Each_new_token_is_another_one() =>
        Assert.NotEqual(AccessToken.NewText(), AccessToken.NewText());
}
