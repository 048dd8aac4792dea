using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>A line when the job starts, one now and then with the numbers so far, and one for each thing
/// that needs attention. Every line begins with the job's id.</summary>
internal sealed class LogProgress(JobPlan plan, CliContext context) : IProgressView
{
    private static readonly TimeSpan First = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly RateMeter _rates = new(context.Time);
    private readonly Attention _attention = new(context.Time);
    private readonly long _began = context.Time.GetTimestamp();
    private readonly HashSet<string> _told = [];
    private TimeSpan _due = First;
    private StatusJson? _status;

    public Task<StatusJson> FollowAsync(IAsyncEnumerable<StatusJson> statuses) =>
        StatusTicks.FollowAsync(statuses, context.Time, Show);

    public void Note(string message) => context.WriteError(message);

    /// <param name="news">Null if only time has passed.</param>
    public void Show(StatusJson? news)
    {
        if (news is not null) Take(news);
        if (_status is not { IsTerminal: false } status) return;
        var lines = _attention.In(status);
        List<string> fresh = [.. lines.Where(line => _told.Add(line.Topic)).Select(line => line.Text)];
        foreach (var line in Attention.Bounded(status, fresh)) Write(status, line);
        var passed = context.Time.GetElapsedTime(_began);
        if (passed < _due) return;
        while (_due <= passed) _due += _due == First ? First : Interval;
        // Trouble that comes and goes is told again, but not more often than the numbers.
        _told.IntersectWith(lines.Select(line => line.Topic));
        var clock = ClockText.Of(status, plan, context.Time);
        var numbers = status.State == JobState.Accepted ? "" : _rates.Text(status);
        Write(status, $"progress {Figures.WithReason(clock, numbers)}");
    }

    private void Take(StatusJson status)
    {
        _rates.Add(status);
        if (status.State != _status?.State && status.State is JobState.Running or JobState.Cancelling)
            Write(status, Figures.WithReason(Figures.Word(status.State), status.Reason));
        _status = status;
    }

    private void Write(StatusJson status, string text) =>
        context.Out.WriteLine($"{status.Id} {Figures.Clean(text)}");
}
