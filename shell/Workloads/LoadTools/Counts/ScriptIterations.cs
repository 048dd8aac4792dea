namespace Hyperscale.Det.Shell.Workloads.LoadTools.Counts;

/// <summary>How the iterations of the user's script went. Their errors are not errors of requests: one often
/// follows a failed request, which would count twice.</summary>
internal sealed class ScriptIterations
{
    private string? _first;
    private long _broken;
    private long _unfinished;
    private bool _hasOwnValue;

    // Null before the first check.
    private bool? _hasPassedCheck;

    // Null if the tool does not tell.
    private long? _runs;

    /// <summary>The first error if no iteration ended without one; else null. A few errors beside runs that
    /// last until the end of the load do not count.</summary>
    public string? ErrorOfEveryRun => _broken >= _runs && _broken > _unfinished ? _first : null;

    /// <summary>How many iterations of the script have ended; null if the tool does not say.</summary>
    public long? Runs => _runs;

    /// <summary>Whether an iteration has passed a check. In a script without checks, an own value will
    /// do.</summary>
    /// <remarks>An iteration that was cut off may have waited for a request that never ended. So more runs
    /// must have ended well.</remarks>
    public bool HasOwnResults => (_hasPassedCheck ?? _hasOwnValue) && _runs - _broken > _unfinished;

    public void SeeCheck(bool isPassed) => _hasPassedCheck = isPassed || _hasPassedCheck == true;

    public void SeeOwnValue() => _hasOwnValue = true;

    /// <summary>Runs that have ended, with or without an error.</summary>
    public void AddRuns(long count) => _runs = ToolResults.Sum(_runs ?? 0, count);

    /// <summary>Runs that the end of the load has cut off.</summary>
    public void AddUnfinished(long count) => _unfinished = ToolResults.Sum(_unfinished, count);

    public void Add(string error, long count)
    {
        _first ??= error;
        _broken = ToolResults.Sum(_broken, count);
    }
}
