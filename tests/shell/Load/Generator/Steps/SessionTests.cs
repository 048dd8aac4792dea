using System.Text.Json;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

/// <summary>Setups, iterations and choices, judged by what the target got.</summary>
public sealed class SessionTests
{
    private const string LogsIn = """
        'setup': [{ 'url': '${TARGET}/login/${row.id}', 'extract': { 'token': { 'regex': '.+' } } }],
        'steps': [{ 'url': '${TARGET}/cart/${row.id}/${token}' }]
        """;

    [Theory]
    [InlineData("'vus': 4")]
    [InlineData("'rate': 2000, 'maxVus': 4")]
    public void Each_account_logs_in_once_and_keeps_its_token_and_cookie(string load)
    {
        var target = new VirtualTarget(Shop);

        var stats = Run($"{load}, 'workers': 2, 'iterations': 101, {LogsIn}", target, 2, rows: 8);

        var (logins, cart) = (Sent(target, "login"), Sent(target, "cart"));
        Assert.Equal(logins.Count, logins.DistinctBy(login => Part(login, 2)).Count());
        Assert.Equal((202, 202L, 0L), (cart.Count, stats.Requests, stats.Errors));
        Assert.Equal(logins.Count, Assert.Single(Assert.Single(stats.Apart).Steps).Requests);
        Assert.All(cart, one => Assert.Equal($"t{Part(one, 2)}", Part(one, 3)));
        Assert.All(cart, one => Assert.Contains($"s={Part(one, 2)}\r", one.Text, StringComparison.Ordinal));
    }

    [Fact]
    public void A_listed_status_makes_the_user_log_in_again_without_its_old_cookie()
    {
        var target = new VirtualTarget(
            request => request.Number == 3 ? ScriptedResponse.Status(401) : Shop(request));

        var stats = Run(
            $"'vus': 1, 'iterations': 3, 'setupAgain': {{ 'status': [401] }}, {LogsIn}", target);

        Assert.Equal(["login", "cart", "cart", "login", "cart"], target.Requests.Select(one => Part(one, 1)));
        Assert.DoesNotContain("Cookie", Sent(target, "login")[1].Text, StringComparison.Ordinal);
        Assert.Equal((3, 1), (stats.Requests, stats.Errors));
    }

    [Theory]
    [InlineData("'vus': 2", 2)]
    [InlineData("'rate': 500, 'maxVus': 6", 6)]
    public void A_failing_setup_is_told_and_not_repeated_at_once(string load, int logins)
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Status(403));

        var stats = Run($"{load}, 'duration': '900ms', {LogsIn}", target, rows: 8);

        Assert.Equal(logins, target.Requests.Count);
        Assert.Equal((0, 0), (stats.Requests, stats.Errors));
        Assert.Equal(target.Requests.Count, stats.Apart.SelectMany(one => one.Steps).Sum(one => one.Errors));
        Assert.Equal(target.Requests.Count, stats.Notes.Sum(note => note.Count));
    }

    [Fact]
    public void Iterations_use_exactly_the_first_rows_over_all_loops_workers_and_datacenters()
    {
        var target = new VirtualTarget(Shop);

        Run(
            "'vus': 64, 'workers': 2, 'iterations': 151, 'steps': [{ 'url': '${TARGET}/cart/${row.id}' }]",
            target, datacenters: 2, rows: 302);

        Assert.Equal(
            Enumerable.Range(0, 302).Select(id => $"{id}").Order(StringComparer.Ordinal),
            target.Requests.Select(one => Part(one, 2)).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(60_000, 50)]
    [InlineData(50, 1_000_000_000)]
    public void A_plain_request_ends_with_its_iterations_or_says_how_many_are_left(
        int milliseconds, long iterations)
    {
        var target = new VirtualTarget(Shop);

        var stats = target.Run(
            Loads.Config(target.Url, milliseconds, vus: 3) with { Iterations = iterations });

        Assert.Equal(iterations, target.Requests.Count + stats.Notes.Sum(note => note.Count));
        Assert.Equal(target.Requests.Count, stats.Runs);
    }

    [Fact]
    public void Each_run_takes_one_list_by_weight_and_the_same_with_any_number_of_workers()
    {
        var counts = Enumerable.Range(1, 2).Select(workers =>
        {
            var target = new VirtualTarget(Shop);
            Run($$"""
                'vus': 4, 'workers': {{workers}}, 'iterations': 500, 'steps': [{ 'choose': [
                  { 'weight': 7, 'steps': [{ 'url': '${TARGET}/a/' }] },
                  { 'weight': 0, 'steps': [{ 'url': '${TARGET}/never/' }] },
                  { 'weight': 3, 'steps': [{ 'url': '${TARGET}/b/' }, { 'url': '${TARGET}/c/' }] }] }]
                """, target);
            return (A: Sent(target, "a").Count, C: Sent(target, "c").Count, All: target.Requests.Count);
        }).ToList();

        Assert.Equal(counts[0], counts[1]);
        Assert.InRange(counts[0].A, 320, 380);
        Assert.Equal((500, 500 + counts[0].C), (counts[0].A + counts[0].C, counts[0].All));
    }

    private static ScriptedResponse Shop(ScriptedRequest request) => Part(request, 1) == "login"
        ? new ScriptedResponse($"HTTP/1.1 200 OK\r\nSet-Cookie: s={Part(request, 2)}; Path=/\r\n"
            + $"Content-Length: 2\r\n\r\nt{Part(request, 2)}")
        : ScriptedResponse.Ok;

    private static string Part(ScriptedRequest request, int index) =>
        request.Line.Split(' ')[1].Split('/')[index];

    private static List<ScriptedRequest> Sent(VirtualTarget target, string path) =>
        [.. target.Requests.Where(request => Part(request, 1) == path)];

    private static AttemptStats Run(
        string fields, VirtualTarget target, int datacenters = 1, int rows = 1) => target.RunJob(
        JsonSerializer.Deserialize<JsonElement>($$"""
            { 'name': 'job', 'seed': 1, 'datacenters': { 'count': {{datacenters}} },
              'data': { 'row': { 'file': 'rows.jsonl', 'pick': 'unique' } },
              'workflows': [{ 'name': 'main', 'kind': 'http', {{fields}} }] }
            """.Replace('\'', '"')),
        Enumerable.Range(0, rows).Select(id => new { id }));
}
