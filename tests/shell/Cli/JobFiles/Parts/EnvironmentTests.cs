using CsCheck;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Terminal;
using static Hyperscale.Det.Tests.Shell.Cli.JobFiles.Parts.JobDesk;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Parts;

public sealed class EnvironmentTests : IDisposable
{
    private readonly JobDesk _desk = new();

    public void Dispose() => _desk.Dispose();

    [Theory]
    [InlineData("A=b c", "b c")]
    [InlineData("\uFEFF# a note\r\n\r\nexport A = b # why\r\n", "b")]
    [InlineData("A=p#q$r=s\\n", "p#q$r=s\\n")]
    [InlineData("A=#fff", "#fff")]
    [InlineData("A= # none", "")]
    [InlineData("A='b \"#c' # why", "b \"#c")]
    [InlineData("A=\"b\\n\\\"c\nd\"", "b\n\"c\nd")]
    [InlineData("A=old\nA=new  ", "new")]
    [InlineData("B=x y\nA=${B}/z", "x y/z")]
    [InlineData("A='${B}'", "${B}")]
    public void A_line_is_read_as_other_tools_read_it(string text, string value) =>
        Assert.Equal(value, EnvironmentFile.Read(_desk.Write(".env", text)).First().Text);

    [Theory]
    [InlineData("A=1\nB: s3cret")]
    [InlineData("A=1\nB=\"s3cret")]
    public void A_wrong_line_is_named_and_not_shown(string text)
    {
        var fault = Assert.Throws<CliException>(
            () => EnvironmentFile.Read(_desk.Write(".env", text)).ToList());

        Assert.Contains("line 2 is not NAME=VALUE", fault.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Any_text_is_read_or_refused() => Gen.String[Gen.Char["A=#'\"\\ \n\r:"], 0, 30].Sample(
        text =>
        {
            using var desk = new JobDesk();
            var fault = Record.Exception(() => EnvironmentFile.Read(desk.Write(".env", text)).ToList());
            Assert.True(fault is null or CliException, $"{fault}");
        },
        iter: 300);

    [Fact]
    public void Only_the_last_word_of_a_name_makes_a_secret()
    {
        var file = _desk.Write(".env", "MAX_TOKENS='${vu}'\nTOKEN_URL=u\nDB_PASSWORD=p4ssword");

        var job = _desk.Compose(
            Start + "[{ url: 'http://a.test/${maxTokens}${tokenUrl}${db_password}${n}' }] }",
            new() { Variables = [("n", "1")], Saved = [.. EnvironmentFile.Read(file)] });

        AssertIs(
            """
            { "db_password": { "secret": true, "value": "p4ssword" }, "maxTokens": "$${vu}", "n": "1",
              "tokenUrl": "u" }
            """,
            job["variables"]);
    }

    [Fact]
    public void The_command_wins_over_the_environment_its_file_and_the_job()
    {
        _desk.Write("job.secrets", "UNSET_KEY=recorded");
        var file = _desk.Write("staging.yaml", """
            target: http://staging.test
            a: file
            PATH: file
            c: file
            ids: [1, 2]
            API_TOKEN: t
            other: for another job
            secrets: { key: k, pin: "0042" }
            """);

        var job = _desk.Compose(
            Start + """
                [{ url: '${TARGET}/${a}${b}${c}${d}${ids}', body: '${apiToken}${key}${pin}' }] }
                target: http://production.test
                variables: { a: job, b: { env: PATH }, c: job, d: job, key: { env: UNSET_KEY }, ids: [9] }
                """,
            new() { Variables = [("a", "command")], Saved = [.. EnvironmentFile.Read(file)] });

        Assert.Equal("http://staging.test", (string?)job["target"]);
        Assert.Equal(Environment.GetEnvironmentVariable("PATH"), (string?)job["variables"]!["b"]);
        job["variables"]!.AsObject().Remove("b");
        AssertIs(
            """
            { "a": "command", "c": "file", "d": "job", "key": { "secret": true, "value": "k" },
                "ids": "[1,2]",
              "apiToken": { "secret": true, "value": "t" }, "pin": { "secret": true, "value": "0042" } }
            """,
            job["variables"]);
    }
}
