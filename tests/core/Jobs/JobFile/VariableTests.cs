using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

/// <summary>Variables from <c>--var</c> and the environment, secrets and times.</summary>
public sealed class VariableTests
{
    private const string Password = "hunter${2}";

    private readonly List<JobFault> _faults = [];
    private readonly List<JobNote> _notes = [];

    /// <summary>A job whose only request has the variable <c>a</c>.</summary>
    internal static byte[] File(string variable) => Encoding.UTF8.GetBytes($$"""
        { "name": "job", "variables": { "a": {{variable}} }, "workflows": [{
          "name": "main", "kind": "http", "duration": "1s", "rate": 1,
          "steps": [{ "url": "http://shop.test/${a}", "headers": { "A": "${a}" } }] }] }
        """);

    internal static JobSpec WithSecret(string value) =>
        JobSpecReader.Read(File($$"""{ "value": "{{value}}", "secret": true }"""), null, [])!;

    [Theory]
    [InlineData("""{ "env": "SET", "default": "d" }""", "option", "option")]
    [InlineData("""{ "env": "SET", "default": "d" }""", null, "set")]
    [InlineData("""{ "env": "EMPTY", "default": "d" }""", null, "d")]
    [InlineData("""{ "env": "OTHER", "default": 7 }""", null, "7")]
    [InlineData("""{ "random": [1, 9] }""", "5", "5")]
    [InlineData("\"written\"", "", "")]
    public void An_option_comes_before_the_environment_and_that_before_the_default(
        string variable, string? option, string expected) =>
        Assert.Equal(new VariableSource.Constant(expected), SourceIn(Read(variable, option)));

    [Theory]
    [InlineData("""{ "env": "PASSWORD", "secret": true }""", null)]
    [InlineData("""{ "secret": true }""", Password)]
    [InlineData("""{ "value": "old", "secret": "true" }""", Password)]
    public void A_secret_is_taken_as_it_is_and_nothing_quotes_it(string variable, string? option)
    {
        var job = Read(variable, option)!;

        Assert.Equal(new VariableSource.Secret(Password), SourceIn(job));
        Assert.Empty(_notes);
        Assert.Equal("http://shop.test/*", job.Workflows[0].Http!.Url);
        Assert.DoesNotContain("hunter", SourceIn(job).ToString(), StringComparison.Ordinal);
        Assert.Equal(new VariableSource.Secret(null), SourceIn(ShownJob.Read(ShownJob.Of(job))));
    }

    [Theory]
    [InlineData("""{ "env": "EMPTY" }""", null, "needs the environment variable EMPTY")]
    [InlineData("""{ "secret": true }""", null, "has no value; use --var a=VALUE")]
    [InlineData("""{ "env": "PASSWORD", "secret": true }""", "", "--var a= is empty")]
    [InlineData("""{ "env": "$SET" }""", null, "is not the name of an environment variable")]
    [InlineData("""{ "env": "PASSWORD", "secert": true }""", null, "is an unknown field")]
    [InlineData("""{ "env": "PASSWORD", "secret": "yes" }""", null, "is neither true nor false")]
    [InlineData("""{ "env": "SET", "value": "b" }""", null, "has value and env; use one of them")]
    [InlineData("""{ "secret": true }""", "hunter\n2", "which has a line break")]
    [InlineData("""{ "uuid": true, "secret": true }""", null, "cannot be a secret")]
    [InlineData("""{ "value": "a", "default": "b" }""", null, "needs env")]
    [InlineData("""{ "time": "iso", "shift": "yesterday" }""", null, "such as 30m, 2w or -1d")]
    [InlineData("""{ "time": "%Y" }""", null, "use unix, unixMs, iso, date, http")]
    public void A_mistake_gives_one_fault_without_the_value(string variable, string? option, string told)
    {
        Read(variable, option);

        Assert.Contains(told, Assert.Single(_faults).Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", _faults[0].Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hunter\r", "hunter")]
    [InlineData("hunter\n", "hunter")]
    [InlineData("\uFEFFhunter\r\n\r\n", "hunter")]
    [InlineData("BEGIN\nkey\nEND\n", "BEGIN\nkey\nEND\n")]
    public void A_secret_of_one_line_loses_what_its_file_has_added(string saved, string sent)
    {
        ClientValues[] clients = [new([], _ => saved), new([("a", saved)], _ => null)];
        foreach (var client in clients)
            Assert.Equal(new VariableSource.Secret(sent), SourceIn(ReadBody(client, isSecret: true)));
        Assert.Empty(_notes);
    }

    [Theory]
    [InlineData(null, "acme")]
    [InlineData("acme\r", "acme")]
    [InlineData("acme\n", "acme\n")]
    public void Only_an_option_keeps_the_line_feed_of_another_value(string? option, string sent) =>
        Assert.Equal(
            new VariableSource.Constant(sent),
            SourceIn(ReadBody(new(option is null ? [] : [("a", option)], _ => "acme\n"), isSecret: false)));

    [Theory]
    [InlineData("hunter\uFFFD", "is a secret with a damaged character")]
    [InlineData("hunter ", "is a secret with white space")]
    [InlineData("\"hunter\"", "is a secret in quotes")]
    [InlineData("'hunter'\r", "is a secret in quotes")]
    public void A_secret_that_may_be_wrong_is_noted_without_its_value(string saved, string told)
    {
        Assert.NotNull(ReadBody(new([], _ => saved), isSecret: true));

        Assert.StartsWith(told, Assert.Single(_notes).Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", _notes[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_bearer_token_of_several_lines_is_refused_by_its_name()
    {
        ReadBody(new([], _ => "wrapped\nbase64"), isSecret: true, """ "auth": { "bearer": "${a}" } """);

        Assert.StartsWith("uses ${a}, which has a line break", Assert.Single(_faults).Message);
    }

    [Fact]
    public void A_short_value_of_the_before_steps_is_no_secret() =>
        Assert.Equal(
            [new VariableSource.Constant("12345"), new VariableSource.Secret("123456")],
            GivenValue.Fill(new ScenarioSpec([], [], [], 1), [new("id", "12345"), new("code", "123456")])
                .Variables.Select(variable => variable.Source));

    [Fact]
    public void An_option_for_an_unknown_variable_is_refused()
    {
        new ClientValues([("b", Password)], _ => null).Fill(File("1"), _faults);

        Assert.StartsWith(
            "has no variable \"b\" for --var; use one of a",
            Assert.Single(_faults).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{ "env": "PATH", "default": "a" }""", "a gate never reads its environment")]
    [InlineData("""{ "secret": true }""", "is a secret without a value")]
    public void A_gate_refuses_a_variable_that_the_client_has_not_filled(string variable, string told)
    {
        Assert.Null(JobSpecReader.Read(File(variable), null, _faults));
        Assert.Contains(told, Assert.Single(_faults).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-1d", "1970-01-09T00:00:00Z")]
    [InlineData("+1h30m", "1970-01-10T01:30:00Z")]
    public void A_time_keeps_its_shift_on_the_way_to_a_worker(string shift, string expected)
    {
        var job = Read($$"""{ "time": "iso", "shift": "{{shift}}" }""", null)!;

        var stored = ScenarioText.Read(ScenarioText.Of(job.Workflows[0].Scenario!), out _)!;

        var time = Assert.IsType<VariableSource.Time>(Assert.Single(stored.Variables).Source);
        Assert.Equal(expected, time.At(new WallTime(9 * 86_400_000L)));
    }

    private static VariableSource SourceIn(JobSpec? job) =>
        Assert.Single(job!.Workflows[0].Scenario!.Variables).Source;

    private JobSpec? ReadBody(ClientValues client, bool isSecret, string use = """ "body": "${a}" """)
    {
        var file = System.Text.Encoding.UTF8.GetBytes($$"""
            { "name": "a", "variables": { "a": { "env": "A", "secret": {{(isSecret ? "true" : "false")}} } },
              "workflows": [{ "name": "a", "kind": "http", "duration": "1s", "vus": 1,
                "steps": [{ "url": "http://a.test/", {{use}} }] }] }
            """);
        return JobSpecReader.Read(client.Fill(file, _faults), null, _faults, _notes);
    }

    private JobSpec? Read(string variable, string? option)
    {
        var values = new ClientValues(
            option is null ? [] : [("a", "earlier"), ("a", option)],
            name => name switch { "SET" => "set", "EMPTY" => "", "PASSWORD" => Password, _ => null });
        return JobSpecReader.Read(values.Fill(File(variable), _faults), null, _faults, _notes);
    }
}
