using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>A bar that redraws itself while a job runs, and vanishes when the job ends.</summary>
internal sealed class LiveProgress(JobPlan plan, CliContext context) : IProgressView
{
    private const int BarWidth = 16;
    private static readonly Duration EndingMax = Duration.FromSeconds(5);
    private static readonly Style Notice = new(Color.Yellow);

    private readonly RateMeter _rates = new(context.Time);
    private readonly Attention _attention = new(context.Time);
    private volatile string _note = "";

    public Task<StatusJson> FollowAsync(IAsyncEnumerable<StatusJson> statuses)
    {
        StatusJson? last = null;
        var live = Screen.Console(context).Live(new Text("")).AutoClear(true);
        return live.StartAsync(frame => StatusTicks.FollowAsync(statuses, context.Time, news =>
        {
            if (news is not null) _rates.Add(last = news);
            frame.UpdateTarget(last is null ? new Text(_note) : Picture(last));
        }));
    }

    // A line of its own would tear the bar.
    public void Note(string message) => _note = Figures.Clean(message);

    /// <summary>What is drawn for one status.</summary>
    public IRenderable Picture(StatusJson status)
    {
        var lines = Attention.Bounded(status, [.. _attention.In(status).Select(line => line.Text)]);
        if (_note.Length > 0) lines = lines.Append(_note);
        return new Rows(lines.Select(line => new Text(line, Notice)).Prepend(new Text(Bar(status))));
    }

    private string Bar(StatusJson status)
    {
        var filled = (int)(JobClock.Share(status, plan, context.Time) * BarWidth);
        var line = $"{status.Id} {new string('━', filled).PadRight(BarWidth, '·')} {Time(status)}";
        if (status.State == JobState.Accepted) return line;
        if (_rates.Text(status) is not "" and var numbers) line += $": {numbers}";
        // The last numbers give way in a narrow terminal, so that the bar stays one line.
        while (line.Length >= context.Width && line.LastIndexOf(',') is > 0 and var comma)
            line = line[..comma];
        return line;
    }

    private string Time(StatusJson status)
    {
        if (status.State is not (JobState.Accepted or JobState.Running)) return Figures.Word(status.State);
        var left = JobClock.Left(status, plan, context.Time);
        if (left > Duration.Zero) return $"{Duration.FromSeconds((left.Milliseconds + 999) / 1000)} left";
        // Load begins a little after its job, so it also ends a little later than the clock says.
        var over = JobClock.Elapsed(status, plan, context.Time) - plan.Whole;
        return status.State == JobState.Running && over >= Duration.Zero && over < EndingMax
            ? "ending"
            : ClockText.Of(status, plan, context.Time);
    }
}
