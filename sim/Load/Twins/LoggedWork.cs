using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Verdicts;

namespace Hyperscale.Det.Sim.Load.Twins;

/// <summary>The work in the log of a <see cref="TwinSite"/>: the purchases of its first workflow. In a
/// job with a stream or a chat, a purchase counts only if that connection stayed alive.</summary>
internal sealed class LoggedWork
{
    private readonly LoggedWorkflow _workflow;
    private readonly List<List<LoggedStep>> _iterations;

    public LoggedWork(LoadOutcome outcome)
    {
        _workflow = LoggedWorkflow.In(outcome)[0];
        _iterations =
        [
            .. _workflow.Load.GroupBy(line => (line.User, line.Line.Request.Header(JobHeaders.Run)))
                .Select(lines => lines.ToList()),
        ];
    }

    public WorkflowSpec Spec => _workflow.Spec;

    public int Begun => _iterations.Count;

    public int Sent => _workflow.Load.Count;

    /// <summary>Failed requests, and polling loops that gave up.</summary>
    public int Errors => _workflow.Load.Count(line => line.HasFailed) + _iterations.Count(HasGivenUp);

    /// <summary>The iterations that reached the last step without a fault.</summary>
    public int Completed => _iterations.Count(lines =>
        !lines.Exists(line => line.HasFailed) && Has(lines, TwinSite.Pay)
        && lines[^1].Step == _workflow.Steps[^1]);

    /// <summary>The requests, with each polling loop as one.</summary>
    public int Requests => Sent - Count(TwinSite.Poll) + Count(TwinSite.Export);

    public int Count(string step) => _workflow.Load.Count(line => line.Step?.Name == step);

    /// <summary>Counts the purchases of this time. With a rate, they belong to the time at which their
    /// iteration began.</summary>
    public int CountPurchases(Duration from, Duration until) => _iterations.Where(IsSound).Sum(lines =>
        lines.Where(line => line is { Step.Name: TwinSite.Pay, HasFailed: false } && line.At < Spec.Duration)
            .Select(line => Spec.Rate is null ? line.At : lines[0].At)
            .Count(at => at >= from && at < until));

    /// <summary>The waits for responses, as far as they lie within the duration.</summary>
    public IEnumerable<Duration> Waits() => _workflow.Load
        .Select(line => Duration.Shorter(line.LatencyMin, Spec.Duration - line.At));

    private static bool Has(List<LoggedStep> lines, string step) =>
        lines.Exists(line => line.Step?.Name == step);

    private static bool HasGivenUp(List<LoggedStep> lines) => !Has(lines, TwinSite.Pay)
        && lines.FindAll(line => line.Step?.Name == TwinSite.Poll) is [{ Step.Poll: { } loop }, ..] polls
        && polls.Count == loop.MaxRounds;

    private static bool IsSound(List<LoggedStep> lines) =>
        Has(lines, TwinSite.List) == Has(lines, TwinSite.Item) && !lines.Exists(IsDead);

    private static bool IsDead(LoggedStep line) => line.Step?.Name == TwinSite.Feed
        ? line.Line.Response?.Pieces.Count <= 3
        : line.Line.Response?.Pieces is [.., { Closes: true }];
}
