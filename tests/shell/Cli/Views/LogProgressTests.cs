using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Views;

/// <summary>What a log gets while a job runs.</summary>
public sealed class LogProgressTests : IDisposable
{
    private readonly StringWriter _out = new();
    private readonly ManualTime _time = new(JobPictures.Submitted);
    private readonly LogProgress _progress;

    public LogProgressTests() => _progress = new(JobPictures.Plan, JobPictures.Plain(_out, _time));

    private string[] Lines => [.. _out.ToString().TrimEnd().Split('\n').Select(line => line[15..])];

    public void Dispose() => _out.Dispose();

    [Fact]
    public void A_short_job_is_one_line_even_if_it_waits_for_a_moment()
    {
        When(JobPictures.Accepted(), seconds: 1);
        When(JobPictures.Running(100), seconds: 1);
        When(Alone(slot => slot), seconds: 20);
        When(JobPictures.Completed(), seconds: 1);

        Assert.Equal("012-0000000042 running\n", _out.ToString());
    }

    [Fact]
    public void A_long_job_gets_a_line_each_minute_even_if_no_status_comes()
    {
        When(Alone(slot => slot), seconds: 180);

        Assert.Equal(
            ["30s", "60s", "120s", "180s"], Lines.Skip(1).Select(line => line.Split(' ')[1]));
        Assert.Equal(
            "progress 30s of 15s: 100 requests, rate unknown, 0 errors, highest p95 10.00 ms", Lines[1]);
    }

    [Fact]
    public void The_rate_is_zero_while_nobody_sends()
    {
        When(JobPictures.Running(10), seconds: 1);
        for (var second = 0; second < 30; second++) When(JobPictures.Running(100), seconds: 1);

        Assert.Contains(" requests, 0.0/s, ", Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_wait_that_lasts_is_told_once_until_its_cause_changes()
    {
        foreach (var reason in new[] { "expected in 9s", "expected in 5s", "dc-a has no workers" })
            When(Alone(slot => slot with { Phase = SlotPhase.Queued, Reason = reason }), seconds: 4);

        Assert.Equal(["running", "dc-a: expected in 9s", "dc-a: dc-a has no workers"], Lines);
    }

    [Fact]
    public void Each_retry_and_a_silence_are_told_at_once()
    {
        foreach (var attempt in new[] { 2, 2, 3 })
        {
            var retry = new RetryJson(0, null, $"backing off before attempt {attempt}");
            When(Alone(slot => slot with { Workflows = [slot.Workflows[0] with { Retry = retry }] }), 0);
        }

        foreach (var seconds in new[] { 15, 20 })
            When(Alone(slot => slot with { SilentSeconds = seconds, LoadUntil = new WallTime(0) }), 0);

        Assert.Equal(
            [
                "running", "dc-a browse: backing off before attempt 2",
                "dc-a browse: backing off before attempt 3",
                "dc-a has been silent for 15s; load may still run there until 1970-01-01T00:00:00.000Z",
            ],
            Lines);
    }

    [Fact]
    public void A_datacenter_that_fails_is_told_while_the_others_go_on()
    {
        When(JobPictures.Failed() with { State = JobState.Running, Reason = "", IsTerminal = false }, 0);

        Assert.Equal(
            [
                "running", "dc-b failed: workflow pay failed",
                "dc-b pay failed after 2 attempts, last on dc-b/worker-2: exit code 3",
            ],
            Lines);
    }

    private static StatusJson Alone(Func<SlotJson, SlotJson> change) =>
        JobPictures.Running(100) with { Slots = [change(JobPictures.Running(100).Slots[0])] };

    private void When(StatusJson status, int seconds)
    {
        _progress.Show(status);
        for (var i = 0; i < seconds; i++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            _progress.Show(null);
        }
    }
}
