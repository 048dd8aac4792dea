using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Tools;

/// <summary>Compares what a load tool has done with what the job file says. Its result has the same counts as
/// that of our own generator, so one balance judges both.</summary>
/// <param name="measured">The numbers of its requests.</param>
/// <param name="elapsed">Since the start of the tool.</param>
public sealed class ToolReview(ToolFacts facts, AttemptStats measured, Duration elapsed)
{
    /// <summary>The kind of error for requests of a rate that no connection was free for.</summary>
    public const string NoFreeUser = "not sent: no free user";

    /// <summary>Timers of tools drift a little, so they may send only this share of a rate.</summary>
    internal const decimal RateShareMin = 0.98m;

    // Tools count whole seconds, and their last requests end a little late.
    private const double SlackSecondsMin = 1.5;
    private const double SlackShare = 0.1;

    private readonly ToolPlan _plan = facts.Plan;

    /// <summary>Why a tool that ended with 0 has failed all the same; null if it has not.</summary>
    public string? Fault => facts.Script.ErrorOfEveryRun is { } error
        ? $"every iteration of the script ended with an error, such as {error}"
        // A script can have less to do than there are workers.
        : HasRequests || WorksWithoutRequests || _plan is { HasLoad: false, IsPart: true } ? null
        : measured.Requests > 0 ? $"{_plan.Name} made requests only in setup or teardown; see its output"
        : $"{_plan.Name} made no requests, or none of them ended; see its output";

    // Starting and ending a tool takes time in which it makes no load.
    private Duration Ran =>
        IsTooLong ? Duration.FromMilliseconds((long)(facts.SecondsMin * 1000))
        : _plan.Overrides.Count > 0 || elapsed < _plan.Duration ? elapsed
        : _plan.Duration;

    private bool HasRequests => measured.Requests > facts.RequestsApart;

    private bool WorksWithoutRequests =>
        !HasRequests && !facts.HasInvalidRequests && facts.Script.HasOwnResults && !_plan.HidesErrors;

    private long Seconds => _plan.Duration.Milliseconds / 1000;

    private double Slack => Math.Max(SlackSecondsMin, Seconds * SlackShare);

    private bool IsTooLong => facts.SecondsMin > Seconds + Slack;

    private double SecondsMax => Math.Max(0, facts.SecondsMax ?? elapsed.Milliseconds / 1000.0);

    private bool IsTooShort => SecondsMax < Seconds - Slack;

    /// <summary>The numbers of a tool that is still running.</summary>
    public AttemptStats SoFar() => measured with
    {
        Ran = Ran,
        Runs = facts.Script.Runs,
        Iterations = _plan.HidesErrors ? null : facts.Script.ToStats(facts.Users),
        Waits = facts.Users.ToWaits(measured),
        Timeline = facts.Users.AddWaiting(measured.Timeline),
        Unsent = facts.Users.ToUnsent(),
    };

    /// <param name="isWhole">Whether the tool ended well, and by itself.</param>
    public AttemptStats AtEnd(bool isWhole)
    {
        var stats = SoFar() with
        {
            WorksWithoutRequests = WorksWithoutRequests,
            Notes = NoteCount.Merge(measured.Notes, Notes(isWhole).Select(text => new NoteCount(text, 0))),
        };
        if (!isWhole || !_plan.IsBinding) return stats;

        // Each worker has the same share of a rate, so its time can stand for that share.
        var unsent = stats.Unsent ?? new UnsentLoad(_plan.Duration.Milliseconds);
        var isDropped = _plan is { SkipsLateRequests: true, Rate: not null };
        var left = IsTooShort && !isDropped ? (long)((Seconds - SecondsMax) * 1000) : 0;
        var afterEnd = (Int128)unsent.UserTime * left / Math.Max(1, _plan.Duration.Milliseconds);
        stats = stats with { Unsent = unsent with { AfterEnd = (long)afterEnd } };
        return isDropped ? WithShortfall(stats, _plan.Rate!.Value * Seconds) : stats;
    }

    private IEnumerable<string> Notes(bool isWhole)
    {
        foreach (var option in _plan.Overrides)
            yield return $"the argument {option} of {_plan.Name} overrides the load of the job file";
        if (IsTooLong)
            yield return $"the load took longer than the duration of {_plan.Duration}: the script overrides "
                + "the duration, or its last iterations ended late";
        if (isWhole && facts.Users.HasEndlessIterations)
            yield return "a task or scenario of the script never came to its end, so it is not proven that "
                + "it did not hang";
        if (isWhole && IsTooShort && (HasRequests || WorksWithoutRequests))
            yield return $"{_plan.Name} ended the load before the duration of {_plan.Duration} was over";
    }

    private AttemptStats WithShortfall(AttemptStats stats, decimal due)
    {
        // Each connection can have one request on its way at the end.
        if (stats.Requests + _plan.Connections >= due * RateShareMin) return stats;
        var lacking = Math.Min((long)due - stats.Requests, JobLimits.CountMax - stats.Dropped);
        return lacking <= 0 ? stats : stats with
        {
            Dropped = stats.Dropped + lacking,
            ErrorKinds = AttemptStats.MergeKinds(stats.ErrorKinds, [new(NoFreeUser, lacking)]),
        };
    }
}
