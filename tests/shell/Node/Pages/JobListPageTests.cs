using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Node.Http;

namespace Hyperscale.Det.Tests.Shell.Node.Pages;

[Slow]
public sealed class JobListPageTests : IAsyncLifetime
{
    private const string Search = "[aria-label='Find jobs']";

    private readonly ListedJobs _listed = new([]);
    private Browser _browser = null!;
    private Api _api = null!;

    [Fact]
    public async Task A_job_that_waits_for_its_start_is_counted()
    {
        await OpenAsync([ListedJobs.Create(2, JobState.Accepted), ListedJobs.Create(1, JobState.Running)]);

        await _browser.WaitForTextAsync("1 job running, 1 job waiting");
        await _browser.WaitForTextAsync("4 of 4 cores busy");
        Assert.DoesNotContain("nothing waits", await _browser.TextAsync("main"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_old_running_job_comes_first_and_a_button_shows_older_jobs()
    {
        await OpenAsync([.. ListedJobs.CreateEnded(from: 2, 101), ListedJobs.Create(1, JobState.Running)]);

        await _browser.WaitForTextAsync("job-1\trunning");
        Assert.Equal("job-1", await _browser.TextAsync("#jobs td"));
        Assert.DoesNotContain("job-2\t", await _browser.TextAsync("#jobs"), StringComparison.Ordinal);
        await _browser.Page.ClickAsync("#jobs button");
        await _browser.WaitForTextAsync("job-2\t");
    }

    [Fact]
    public async Task A_search_for_an_id_finds_a_job_that_is_not_listed()
    {
        await OpenAsync([.. ListedJobs.CreateEnded(from: 1, 101)]);

        await _browser.Page.TypeAsync(Search, $"{_listed.Jobs[^1].Id}");

        await _browser.WaitForTextAsync("job-1\t");
    }

    [Fact]
    public async Task A_search_finds_the_words_of_a_conclusion()
    {
        await OpenAsync([CreatePassed(2, errors: 0), CreatePassed(1, errors: 3)]);

        await _browser.Page.TypeAsync(Search, "passed with errors");

        await _browser.WaitForTextAsync("1 of the newest 2 jobs");
        Assert.StartsWith(
            "job-1\tpassed with errors", await _browser.TextAsync("#jobs tbody"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_search_and_the_place_stay_when_the_reader_comes_back_from_a_job()
    {
        await OpenAsync([.. ListedJobs.CreateEnded(from: 1, 99)]);
        var page = _browser.Page;
        await page.TypeAsync(Search, "job");
        await page.EvaluateExpressionAsync("scrollTo(0, 1000)");

        await page.EvaluateExpressionAsync("document.querySelector('#jobs td a').click()");
        await _browser.WaitForTextAsync("History of this name");
        await page.EvaluateExpressionAsync("history.back()");

        await _browser.WaitForTextAsync("job-1\t");
        Assert.Equal(
            "job 1000",
            await page.EvaluateFunctionAsync<string>(
                "search => `${document.querySelector(search).value} ${scrollY}`", Search));
    }

    [Fact]
    public async Task A_selected_id_and_the_focus_stay_when_a_new_job_comes()
    {
        await OpenAsync([.. ListedJobs.CreateEnded(from: 1, 2)]);
        await _browser.FocusAsync("#jobs td a");
        await _browser.Page.EvaluateExpressionAsync(
            "getSelection().selectAllChildren(document.querySelector('#jobs td:nth-last-child(2)'))");

        _listed.Jobs = [.. ListedJobs.CreateEnded(from: 1, 3)];

        await _browser.WaitForTextAsync("job-3");
        Assert.Equal(
            $"{_listed.Jobs[1].Id} job-2",
            await _browser.Page.EvaluateExpressionAsync<string>(
                "`${getSelection()} ${document.activeElement.textContent}`"));
    }

    public async ValueTask InitializeAsync() => _api = await Api.StartAsync();

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null) await _browser.DisposeAsync();
        await _api.DisposeAsync();
    }

    private static JobSummary CreatePassed(int number, long errors) =>
        ListedJobs.Create(number, JobState.Completed) with
        {
            Ending = new JobEnding(JobConclusion.Passed, 100, errors),
        };

    private async Task OpenAsync(IReadOnlyList<JobSummary> jobs)
    {
        _listed.Jobs = jobs;
        _api.Gate.Answer = _listed.AnswerAsync;
        _api.Gate.Hears("dc-a", workers: 1, coresTotal: 4, coresFree: 0);
        _browser = await Browser.StartAsync();
        await _browser.Page.GoToAsync(_api.Url.ToString());
        await _browser.WaitForTextAsync(jobs[0].Name);
        await _browser.WaitForTextAsync("cores busy");
    }
}
