using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Views;

/// <summary>What people at a terminal get to see.</summary>
public sealed class TerminalViewTests : IDisposable
{
    private const char Escape = '\u001b';

    private readonly StringWriter _out = new() { NewLine = "\n" };

    public void Dispose() => _out.Dispose();

    [Fact]
    public void A_running_job_is_one_bar_with_the_time_left_and_the_numbers()
    {
        var context = JobPictures.Terminal(_out);
        var picture = new LiveProgress(JobPictures.Plan, context).Picture(JobPictures.Running(100, 2));
        Screen.Console(context).Write(picture);

        Assert.Equal("""
            012-0000000042 ━━━━━━·········· 15s left: 100 requests, 0.0/s, 2 errors, highest p95 10.00 ms

            """, Lines());
    }

    [Fact]
    public void In_a_narrow_terminal_the_bar_stays_one_line()
    {
        var context = JobPictures.Terminal(_out) with { Width = 80 };
        Screen.Console(context).Write(
            new LiveProgress(JobPictures.Plan, context).Picture(JobPictures.Running(100, 2)));

        Assert.Equal("012-0000000042 ━━━━━━·········· 15s left: 100 requests, 0.0/s, 2 errors\n", Lines());
    }

    [Fact]
    public void A_wait_that_lasts_and_a_note_stand_below_the_bar()
    {
        var time = new ManualTime(JobPictures.Submitted);
        var context = JobPictures.Terminal(_out) with { Time = time };
        var view = new LiveProgress(JobPictures.Plan, context);
        view.Picture(JobPictures.Running(100));
        time.Advance(TimeSpan.FromSeconds(3));
        view.Note("cancelling the job");
        Screen.Console(context).Write(view.Picture(JobPictures.Running(100)));

        Assert.EndsWith("dc-b: no free core\ncancelling the job\n", Lines(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_short_result_has_the_same_lines_as_in_a_log()
    {
        using var log = new StringWriter();
        ResultView.Draw(JobPictures.Completed(), JobPictures.Plan, JobPictures.Plain(log));
        ResultView.Draw(JobPictures.Completed(), JobPictures.Plan, JobPictures.Terminal(_out, true));

        Assert.Equal(log.ToString(), Lines());
    }

    [Fact]
    public void A_verbose_result_is_a_table()
    {
        var context = JobPictures.Terminal(_out) with { IsVerbose = true };
        ResultView.Draw(JobPictures.Completed(), JobPictures.Plan, context);

        Assert.StartsWith("""
            ╭──────────┬────────────┬──────────┬────────┬────────┬────────┬────────┬────────┬────────╮
            │ workflow │ datacenter │ requests │ errors │ rate/s │ p50 ms │ p95 ms │ p99 ms │ max ms │
            ├──────────┼────────────┼──────────┼────────┼────────┼────────┼────────┼────────┼────────┤
            │ browse   │ dc-a       │     1000 │     10 │  100.0 │  10.00 │  10.00 │  10.00 │ 250.00 │
            """, Lines(), StringComparison.Ordinal);
    }

    [Fact]
    public void Without_colours_no_colour_is_written()
    {
        var status = JobPictures.Completed();
        ResultView.Draw(status, JobPictures.Plan, JobPictures.Terminal(_out));
        Assert.DoesNotContain($"{Escape}[38", _out.ToString(), StringComparison.Ordinal);

        ResultView.Draw(status, JobPictures.Plan, JobPictures.Terminal(_out, hasColors: true));
        Assert.Contains($"{Escape}[38;5;9mcrossed", _out.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_live_bar_ends_with_the_last_status_and_shows_the_cursor_again()
    {
        var view = new LiveProgress(JobPictures.Plan, JobPictures.Terminal(_out));
        var last = await view.FollowAsync(Statuses());

        Assert.True(last.IsTerminal);
        var written = _out.ToString();
        Assert.Contains("10 requests", written, StringComparison.Ordinal);
        Assert.True(
            written.LastIndexOf($"{Escape}[?25h", StringComparison.Ordinal)
            > written.LastIndexOf($"{Escape}[?25l", StringComparison.Ordinal));
    }

    private static async IAsyncEnumerable<StatusJson> Statuses()
    {
        yield return JobPictures.Accepted();
        await Task.Yield();
        yield return JobPictures.Running(10);
        yield return JobPictures.Completed();
    }

    /// <summary>What was written, without its decorations and the blanks at the ends of lines.</summary>
    private string Lines()
    {
        var text = System.Text.RegularExpressions.Regex.Replace(_out.ToString(), $"{Escape}\\[[0-9;]*m", "");
        return string.Join('\n', text.Split('\n').Select(line => line.TrimEnd()));
    }
}
