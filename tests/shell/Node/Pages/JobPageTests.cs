using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Pages;

[Slow]
public sealed class JobPageTests : IAsyncDisposable
{
    private const string CancelButton = ".progress button";

    private static readonly JobStatus Running = ShopJob.Running(revision: 2, orders: 7);

    private readonly WatchedJob _job = new(Running);
    private Browser _browser = null!;
    private Api _api = null!;
    private volatile bool _canCancel = true;

    [Fact]
    public async Task A_cancel_that_the_gate_does_not_confirm_is_sent_again()
    {
        _canCancel = false;
        await OpenAsync(Api.Options);

        await _browser.Page.ClickAsync(CancelButton);
        await _browser.WaitForTextAsync("The cancel is not confirmed");
        _canCancel = true;

        await _browser.WaitUntilAsync("() => document.querySelector('.badge').innerText === 'cancelled'");
        Assert.DoesNotContain("not confirmed", await _browser.TextAsync("main"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_cancel_stays_on_the_page_and_another_token_can_send_it()
    {
        using var tokens = new TokenSamples();
        await OpenAsync(Api.Options with { Tokens = tokens.OfEachRole() }, "?token=read");

        await _browser.Page.ClickAsync(CancelButton);
        await _browser.WaitForTextAsync("needs a token with the role submit");
        _job.Become(ShopJob.Running(revision: 3, orders: 8));
        await _browser.WaitForTextAsync("orders\t8");

        await _browser.WaitForTextAsync("The job was not cancelled");
        await _browser.Page.ClickAsync("#cancel button");
        await _browser.Page.Keyboard.TypeAsync("submit\n");
        await _browser.WaitUntilAsync("() => document.querySelector('.badge').innerText === 'cancelled'");
    }

    [Fact]
    public async Task An_ended_job_has_at_least_its_requests_until_a_silent_datacenter_reports()
    {
        var ended = ShopJob.Ended() with { State = JobState.Cancelled };
        var silent = new SlotStatus(1, "dc-b", SlotPhase.Running, "", null, []) { IsUnheard = true };
        _job.Become(ended with { Slots = [ended.Slots[0], silent] });
        await OpenAsync(Api.Options);
        await _browser.WaitForTextAsync("requests\nat least 300");

        var late = ended.Slots[0] with { Slot = 1, Datacenter = "dc-b", IsLate = true };
        _job.Become(ended with { Revision = 10, Slots = [ended.Slots[0], late] });

        await _browser.WaitForTextAsync("requests\n600");
        Assert.Empty(_browser.Errors);
    }

    [Fact]
    public async Task The_output_of_a_failed_command_is_shown_as_text()
    {
        var result = JobSamples.Result(0, AttemptState.Failed, $"boom {ShopJob.Markup}");
        _job.Become(JobSamples.Status(JobState.Failed, 9) with { Slots = [JobSamples.Ended(result)] });

        await OpenAsync(Api.Options);

        await _browser.WaitForTextAsync($"boom {ShopJob.Markup}");
        Assert.Null(await _browser.Page.QuerySelectorAsync("img"));
    }

    [Fact]
    public async Task On_a_phone_the_cancel_button_stays_in_place_and_the_iterations_do_not_come_and_go()
    {
        const string findTop = $"document.querySelector('{CancelButton}').getBoundingClientRect().top";
        _job.Become(WithIterations(revision: 2, running: 0));
        await OpenAsync(Api.Options, width: 360);
        var top = await _browser.Page.EvaluateExpressionAsync<double>(findTop);

        _job.Become(WithIterations(revision: 3, running: 1));
        await _browser.WaitForTextAsync("297 completed");
        Assert.Equal(top, await _browser.Page.EvaluateExpressionAsync<double>(findTop));

        _job.Become(WithIterations(revision: 4, running: 0));
        await _browser.WaitForTextAsync("orders\t4");
        Assert.Contains("297 completed", await _browser.TextAsync(".facts"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_only_worker_of_a_job_is_named_when_its_numbers_stop_and_when_it_is_lost()
    {
        // The numbers end after 6 seconds, and are current for 6 more.
        var began = DateTimeOffset.FromUnixTimeMilliseconds(ShopJob.Began.UnixMilliseconds);
        var time = new ManualTime(began.AddSeconds(11.5));
        await OpenAsync(Api.Options with { Time = time });

        time.Advance(TimeSpan.FromSeconds(5));

        await _browser.WaitForTextAsync("Workflow 'buy' on worker has reported nothing since");
        _job.Become(ShopJob.Retrying(revision: 3));
        await _browser.WaitForTextAsync("Lost worker: worker.");
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null) await _browser.DisposeAsync();
        if (_api is not null) await _api.DisposeAsync();
    }

    /// <summary>Each iteration is one request, so only those under way tell more than requests do.</summary>
    private static JobStatus WithIterations(long revision, long running)
    {
        var job = ShopJob.Running(revision, orders: revision);
        var progress = job.Slots[0].Workflows[0];
        var iterations = new IterationStats(Completed: 297, Failed: 3, Running: running);
        progress = progress with { Stats = progress.Stats with { Iterations = iterations } };
        return job with { Slots = [job.Slots[0] with { Workflows = [progress] }] };
    }

    private async Task OpenAsync(ApiOptions options, string query = "", int width = 1200)
    {
        _browser = await Browser.StartAsync(width);
        _api = await Api.StartAsync(options);
        _api.Gate.Answer = (request, cancellation) => request switch
        {
            ClientRequest.ExplainJob =>
                Task.FromResult<ClientResponse>(new ClientResponse.Explained(JobSamples.Explanation())),
            ClientRequest.CancelJob => Task.FromResult(Cancel()),
            _ => _job.AnswerAsync(request, cancellation),
        };
        _browser.Page.Dialog += async (_, asked) => await asked.Dialog.Accept();
        await _browser.Page.GoToAsync($"{_api.Url.ToString().TrimEnd('/')}/#/jobs/{JobSamples.Id}{query}");
        await _browser.WaitForTextAsync("History of this name");
    }

    private ClientResponse Cancel()
    {
        if (!_canCancel) return new ClientResponse.Unavailable("no gate leads", Duration.FromSeconds(1));
        var cancelled = ShopJob.Ended() with { State = JobState.Cancelled };
        _job.Become(cancelled);
        return new ClientResponse.CancelAccepted(cancelled);
    }
}
