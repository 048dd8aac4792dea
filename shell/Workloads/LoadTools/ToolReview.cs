using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Workloads.LoadTools.Counts;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Compares what a load tool has done with what the job file says.</summary>
/// <param name="elapsed">Since the start of the tool.</param>
internal sealed class ToolReview(ToolConfig config, ToolResults results, Duration elapsed)
{
    // Tools count whole seconds, and their last requests end a little late.
    private const double SlackSecondsMin = 1.5;
    private const double SlackShare = 0.1;

    // Timers of tools drift a little.
    private const decimal RateShareMin = 0.98m;

    private readonly ToolAdapter _tool = ToolAdapter.Of(config.Spec.Tool);

    /// <summary>How long it made load. Starting and ending a tool takes time in which it makes
    /// none.</summary>
    public Duration Ran =>
        IsTooLong ? Duration.FromMilliseconds((long)(results.SecondsMin * 1000))
        : Overrides.Any() || elapsed < Planned ? elapsed
        : Planned;

    /// <summary>Why a tool that ended with 0 has failed all the same; null if it has not.</summary>
    public string? Fault
    {
        get
        {
            if (results.Fault is { } found) return $"{config.Name}: {found}";
            if (results.Script.ErrorOfEveryRun is { } error)
                return $"every iteration of the script ended with an error, such as {error}";
            // A script can have less to do than there are workers.
            if (!results.IsEmpty || WorksWithoutRequests || (!config.HasLoad && config.Part.Count > 1))
                return null;
            return $"{config.Name} made no requests, or none of them ended; see its output";
        }
    }

    private bool WorksWithoutRequests => results is { IsEmpty: true, HasInvalidRequests: false }
        && results.Script.HasOwnResults && !_tool.HidesErrors(config);

    private Duration Planned => Duration.FromSeconds(config.Seconds);

    private double Slack => Math.Max(SlackSecondsMin, config.Seconds * SlackShare);

    private bool IsTooLong => results.SecondsMin > config.Seconds + Slack;

    private bool IsTooShort => (results.SecondsMax ?? elapsed.Milliseconds / 1000.0) < config.Seconds - Slack;

    private IEnumerable<string> Overrides => config.HasLoad && ToolRules.Of(config.Spec.Tool) is var traits
        ? config.Spec.Among($"{traits.LoadOptions} {traits.TimeOptions}")
        : [];

    /// <param name="isWhole">Whether the tool ended well, and by itself.</param>
    public void AddNotes(bool isWhole)
    {
        results.WorksWithoutRequests = WorksWithoutRequests;
        foreach (var note in _tool.Notes(config)) results.Note(note);
        foreach (var option in Overrides)
            results.Note($"the argument {option} of {config.Name} overrides the load of the job file");
        if (IsTooLong)
            results.Note($"the load took longer than the duration of {Planned}: the script overrides the "
                + "duration, or its last iterations ended late");
        if (isWhole && IsTooShort && (!results.IsEmpty || WorksWithoutRequests))
            results.Note($"{config.Name} ended the load before the duration of {Planned} was over");
        if (isWhole && _tool.SkipsLateRequests && !Overrides.Any()) DropShortfall();
        if (isWhole && config.HasLoad && !Overrides.Any()) CountEarlyEnd();
    }

    // Each worker has the same share of the users, so its time can stand for theirs.
    private void CountEarlyEnd()
    {
        var isDropped = _tool.SkipsLateRequests && config.Rate is not null;
        var left = IsTooShort && !isDropped ? Math.Max(0, (Planned - elapsed).Milliseconds) : 0;
        results.Unsent = new UnsentLoad(UserTime: Planned.Milliseconds, AfterEnd: left);
    }

    private void DropShortfall()
    {
        if (config.Rate is not { } rate) return;
        var due = rate * config.Seconds;
        // Each connection can have one request on its way at the end.
        if (results.Requests + config.Connections < due * RateShareMin)
            results.Drop((long)due - results.Requests);
    }
}
