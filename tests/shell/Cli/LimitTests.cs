using System.Text.Json;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Commands.Jobs;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Node.Pages;

namespace Hyperscale.Det.Tests.Shell.Cli;

public sealed class LimitTests : IDisposable
{
    private const string Errors = "[errorRate < 0.01]";

    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(Errors, "rate: 5", "--max 100 --min 200", "--min is above --max")]
    [InlineData(Errors, "vus: 8, workers: 4", "--max 3", "--max is too low; this job needs at least 4 users")]
    [InlineData(Errors, "vus: 8", "--max 200000", "a trial with 200000 users is not a valid job")]
    [InlineData(Errors, "vus: 8", "--max 20 --report a.csv", "use a name that ends with .html or .json")]
    public async Task A_search_that_cannot_work_is_refused_before_any_load(
        string thresholds, string load, string options, string expected)
    {
        await using var text = new StringWriter();

        var code = await CliProgram.RunAsync(
            ["limit", Job(thresholds, load), "--target", "http://127.0.0.1:1", .. options.Split(' ')],
            new CliContext(text, text, false, false, 120, TimeProvider.System));

        Assert.Equal(2, code);
        Assert.Contains(expected, text.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_same_command_finds_its_key_and_jobs_until_the_search_ends_or_is_old()
    {
        var job = JobJson.Full(JobSamples.Status(JobState.Running, 1));
        var first = Open("command", "first");
        first.Add("1-20", job);

        var second = Open("command", "second");

        Assert.Equal((true, first.Key, job.Id), (second.IsTakenUp, second.Key, second.Find("1-20")));
        Assert.True(second.Has("1-20", job));
        Assert.False(second.Has("1-20", job with { Submitted = default }));
        Assert.False(Open("another command", "third").IsTakenUp);
        second.Remove();
        Assert.False(Open("command", "fourth").IsTakenUp);
        Assert.False(Open("command", "fifth", hoursLater: 2).IsTakenUp);
    }

    [Fact]
    public void Each_note_of_the_steps_is_kept_once()
    {
        var notes = new LimitNotes();

        notes.Add(1, ["the after steps failed", "a setup failed (once)"]);
        notes.Add(2, ["the after steps failed", "a setup failed (7 times)", "late"]);

        Assert.Equal(
            [
                "first in trial 1: the after steps failed", "first in trial 1: a setup failed (once)",
                "first in trial 2: late",
            ],
            notes.All);
    }

    [Fact]
    public void An_expired_key_still_leads_to_its_job()
    {
        Assert.Equal(JobSamples.Id, LimitRun.JobOfExpiredKey(Problems.KeyExpired(JobSamples.Id).Detail));
        Assert.Null(LimitRun.JobOfExpiredKey(Problems.KeyExpired(null).Detail));
    }

    [Fact(Explicit = true)]
    public async Task After_a_lost_client_the_same_command_goes_on_and_repeats_no_load()
    {
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, Cancellation);
        await using var cluster = await ProcessCluster.StartAsync();
        var page = Path.Combine(_folder, "limit.html");
        string[] command =
        [
            "limit", Job(Errors, "rate: 5, warmUp: 1ms"), "--min", "10", "--max", "40", "--step", "2s",
            "--pause", "0", "--gate", cluster.Url, "--target", target.Url, "--report", page,
        ];
        await using var lost = CliProcess.StartWith(("XDG_STATE_HOME", _folder), command);
        var running = await lost.LineAsync("trial 2");
        await lost.KillAsync();

        await using var next = CliProcess.StartWith(("XDG_STATE_HOME", _folder), [.. command, "--json"]);
        var ended = await next.EndAsync();

        var result = JsonSerializer.Deserialize(ended.Out, ApiJson.Compact.LimitJson)!;
        Assert.Equal((0, LimitOutcome.MaximumHolds), (ended.Code, result.Outcome));
        Assert.EndsWith(result.Jobs[1].Id.ToString(), running, StringComparison.Ordinal);
        // The warm-up of each job has one request.
        Assert.Equal(target.Served, result.Jobs.Sum(job => job.Numbers.Requests + 1));
        await using var browser = await Browser.StartAsync();
        await browser.Page.GoToAsync($"file://{page}");
        Assert.Contains("load (requests/s)", await browser.TextAsync(".plots"), StringComparison.Ordinal);
        Assert.Empty(browser.Errors);
    }

    [Fact(Explicit = true)]
    public async Task A_cancellation_of_all_jobs_between_two_trials_ends_the_search()
    {
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, Cancellation);
        await using var cluster = await ProcessCluster.StartAsync();
        await using var search = CliProcess.StartWith(
            ("XDG_STATE_HOME", _folder),
            "limit", Job(Errors, "rate: 5"), "--min", "10", "--max", "40", "--step", "1s", "--pause", "5s",
            "--gate", cluster.Url, "--target", target.Url, "--report", Path.Combine(_folder, "limit.json"));
        await search.LineAsync("held");

        var stop = await CliCall.RunAsync("cancel", "--all", "--gate", cluster.Url);
        var served = target.Served;

        Assert.Contains("no further trial of 'shop (limit)' will start", $"{stop}", StringComparison.Ordinal);
        Assert.Equal((4, served), ((await search.EndAsync()).Code, target.Served));
    }

    [Fact(Explicit = true)]
    public async Task A_search_that_has_ended_is_no_doubt_of_a_mass_cancel()
    {
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, Cancellation);
        await using var cluster = await ProcessCluster.StartAsync();
        var job = Job(Errors, "rate: 5", request: ", redirects: 1");
        await using var search = CliProcess.StartWith(
            ("XDG_STATE_HOME", _folder),
            "limit", job, "--min", "10", "--max", "20", "--step", "1s", "--pause", "4s",
            "--gate", cluster.Url, "--target", target.Url);
        string[] cancel = ["cancel", "--target", "other.test", "--gate", cluster.Url];

        await search.LineAsync("held");
        var pausing = await CliCall.RunAsync(cancel);
        Assert.Equal(0, (await search.EndAsync()).Code);
        var ended = await CliCall.RunAsync(cancel);

        Assert.Equal((5, 0), (pausing.Code, ended.Code));
        Assert.Contains("the search of 'shop (limit)' may go on", pausing.Error, StringComparison.Ordinal);
    }

    private SearchBookmark Open(string command, string text, int hoursLater = 0)
    {
        Assert.True(IdempotencyKey.TryParse(text, out var key));
        return SearchBookmark.Open(
            _folder, command, key, TimeProvider.System.GetUtcNow().AddHours(hoursLater), Assert.Fail);
    }

    private string Job(string thresholds, string load, string request = "")
    {
        var path = Path.Combine(_folder, "job.yaml");
        File.WriteAllText(path, $$"""
            name: shop
            thresholds: {{thresholds}}
            workflows:
              - { name: get, kind: http, duration: 1m, {{load}}, http: { url: "${TARGET}/"{{request}} } }
            """);
        return path;
    }
}
