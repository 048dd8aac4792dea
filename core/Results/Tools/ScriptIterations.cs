using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Tools;

/// <summary>How the iterations of the user's script went. Their errors are not errors of requests: one often
/// follows a failed request, which would count twice.</summary>
/// <remarks>A scenario is a part of the script, such as a task of Locust. Its name is empty if it is unknown.
/// </remarks>
public sealed class ScriptIterations
{
    private readonly SortedMap<string, ScenarioCount> _scenarios = [];
    private string? _first;
    private long _broken;
    private long _cut;
    private bool _hasOwnValue;

    // Null before the first check.
    private bool? _hasPassedCheck;

    /// <summary>The first error if no iteration ended without one; else null. A few errors beside runs that
    /// last until the end of the load do not count.</summary>
    public string? ErrorOfEveryRun => _broken >= Runs && _broken > _cut ? _first : null;

    /// <summary>How many iterations of the script have ended; null if the tool does not say.</summary>
    public long? Runs { get; private set; }

    /// <summary>How many of them failed, if the tool tells that also without an exception.</summary>
    public long Failed { get; set; }

    /// <summary>Whether an iteration has passed a check. In a script without checks, an own value will
    /// do.</summary>
    /// <remarks>An iteration that was cut off may have waited for a request that never ended. So more runs
    /// must have ended well.</remarks>
    public bool HasOwnResults => (_hasPassedCheck ?? _hasOwnValue) && Runs - _broken > _cut;

    public void SeeCheck(bool isPassed) => _hasPassedCheck = isPassed || _hasPassedCheck == true;

    public void SeeOwnValue() => _hasOwnValue = true;

    /// <summary>Iterations that have ended, with or without an error.</summary>
    public void AddRuns(long count, string scenario = "")
    {
        Runs = Sum(Runs ?? 0, count);
        Count(scenario, ended: count, failed: 0);
    }

    /// <summary>Iterations that the end of the load has cut off.</summary>
    public void AddCut(long count) => _cut = Sum(_cut, count);

    /// <summary>Iterations that threw an exception.</summary>
    public void Add(string error, long count, string scenario = "")
    {
        _first ??= error;
        _broken = Sum(_broken, count);
        Count(scenario, ended: 0, failed: count);
    }

    /// <summary>Null if the tool does not count iterations.</summary>
    /// <param name="users">Know which of them had waited too long at the end.</param>
    internal IterationStats? ToStats(ScriptUsers users)
    {
        if (Runs is null && _cut == 0) return null;
        var failed = Math.Max(_broken, Failed);
        var (completed, unfinished) = (Math.Max(0, (Runs ?? 0) - failed), Math.Min(users.Unfinished, _cut));
        return new(completed, failed, unfinished, _cut - unfinished)
        {
            Backlogs = users.Backlogs,
            // The messages of a tool can be ahead of its numbers.
            Scenarios =
                [.. _scenarios.Values.Select(one => one with { Ended = Math.Max(one.Ended, one.Failed) })],
        };
    }

    private static long Sum(long a, long b) => a + Math.Clamp(b, 0, JobLimits.CountMax - a);

    // Further ones count only in the sums.
    private void Count(string scenario, long ended, long failed)
    {
        var name = scenario == NamedSums.Other
            ? $"{scenario} (script)"
            : ClippedText.Of(scenario, JobLimits.NameLengthMax);
        var known = _scenarios.GetValueOrDefault(name);
        if (name == "" || (known is null && _scenarios.Count == ScenarioCount.CountMax)) return;
        _scenarios[name] = new(name, Sum(known?.Ended ?? 0, ended), Sum(known?.Failed ?? 0, failed));
    }
}
