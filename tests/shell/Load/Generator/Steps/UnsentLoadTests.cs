using System.Text.Json;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

/// <summary>What the generator tells of the load that it did not make, and who makes it.</summary>
public sealed class UnsentLoadTests
{
    private const string LogsIn = """
        'setup': [{ 'url': '${TARGET}/login/${row.id}' }],
        'steps': [{ 'url': '${TARGET}/cart/${row.id}', 'think': '10ms' }]
        """;

    private const string UsesRows = "'steps': [{ 'url': '${TARGET}/cart/${row.id}' }]";

    [Theory]
    [InlineData(0, 0)]
    [InlineData(3, 75)]
    public void Users_whose_setup_fails_are_missing_for_all_their_time(int refused, int percent)
    {
        var target = new VirtualTarget(request =>
            Path(request) is ["login", var id] && id[0] - '0' < refused
                ? ScriptedResponse.Status(401)
                : ScriptedResponse.Ok);

        var unsent = Run($"'vus': 4, 'duration': 2, {LogsIn}", target, rows: 4).Unsent!;

        Assert.Equal(percent, Math.Round(100.0 * unsent.WithoutSession / unsent.UserTime));
    }

    [Fact]
    public void Users_whose_setup_outlasts_the_load_spend_all_their_time_in_it()
    {
        var target =
            new VirtualTarget(_ => ScriptedResponse.Ok with { Delay = TimeSpan.FromSeconds(1) });

        var unsent = Run($"'vus': 2, 'duration': 1, {LogsIn}", target, rows: 2).Unsent!;

        Assert.Equal((2000, 2000), (unsent.UserTime, unsent.InSetup));
        Assert.Equal(0, unsent.WithoutSession);
    }

    [Theory]
    [InlineData(LogsIn, true)]
    [InlineData(UsesRows, false)]
    public void Users_that_pause_ask_the_server_how_long_it_keeps_their_connection(
        string steps, bool asks)
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);

        Run($"'vus': 1, 'iterations': 1, {steps}", target, rows: 1);

        Assert.Equal(asks, target.Requests[^1].Text.Split("\r\n").Contains("Connection: keep-alive"));
    }

    [Fact]
    public void Users_without_rows_are_missing_until_the_planned_end()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);

        var unsent = Run($"'vus': 2, 'duration': '1h', {UsesRows}", target, rows: 5).Unsent!;

        // The five requests and the look-up have taken 14 ms.
        Assert.Equal((7_200_000, 7_199_985), (unsent.UserTime, unsent.WithoutRows));
    }

    [Theory]
    [InlineData("'vus': 10, 'iterations': 20", 15)]
    [InlineData("'rate': 100, 'iterations': 20", 15)]
    [InlineData("'rate': 100, 'duration': 20", 1995)]
    public void Runs_without_rows_are_left(string load, int left)
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);

        var stats = Run($"{load}, {UsesRows}", target, rows: 5);

        Assert.Equal((5, left, 0), (target.Requests.Count, stats.Unsent!.Runs, stats.Dropped));
    }

    [Fact]
    public void With_a_rate_all_accounts_take_turns_and_none_is_missed()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);

        var stats = Run($"'rate': 50, 'iterations': 100, {LogsIn}", target, rows: 10);

        var cart = target.Requests.Select(Path).Where(path => path[0] == "cart").CountBy(path => path[1]);
        Assert.Equal((10, 110), (cart.Count(), target.Requests.Count));
        Assert.All(cart, account => Assert.InRange(account.Value, 9, 11));
        Assert.Equal(0, stats.Unsent!.Runs);
    }

    [Fact]
    public void A_later_first_run_goes_on_with_the_next_rows()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);

        Run($"'vus': 1, 'iterations': 2, 'firstRun': 3, {UsesRows}", target, rows: 9);

        Assert.Equal(["3", "4"], target.Requests.Select(request => Path(request)[1]));
    }

    private static string[] Path(ScriptedRequest request) => request.Line.Split(' ')[1].Split('/')[1..];

    private static AttemptStats Run(string fields, VirtualTarget target, int rows) =>
        target.RunJob(
            JsonSerializer.Deserialize<JsonElement>($$"""
                { 'name': 'job', 'data': { 'row': { 'file': 'rows.jsonl', 'pick': 'unique' } },
                  'workflows': [{ 'name': 'main', 'kind': 'http', {{fields}} }] }
                """.Replace('\'', '"')),
            Enumerable.Range(0, rows).Select(id => new { id }));
}
