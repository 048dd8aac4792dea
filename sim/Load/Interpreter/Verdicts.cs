using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>How a step or a list of steps has ended.</summary>
internal enum Flow : byte
{
    Passed,
    Failed,

    /// <summary>The log lacks its request: it never reached a server, or the load had ended.</summary>
    Missing,

    /// <summary>The log does not tell.</summary>
    Doubtful,
}

/// <summary>Decides whether a step has passed, and counts that.</summary>
internal sealed class Verdicts(UserLog user, UserValues values, Interpretation found)
{
    private readonly Rules _rules = new(values);
    private (Tally Tally, bool? Counts) _last;

    /// <summary>The names that steps of a setup have extracted.</summary>
    public HashSet<string> OfSession { get; } = [];

    /// <summary>For a redirect that is followed.</summary>
    public void CountHop(JsonObject step, Window begin, Window end)
    {
        TallyOf(step).Successes.Add(Counts(begin, end));
        user.Ready = end with { To = user.Timing.Noticed(end.To) };
    }

    public Flow Doubt(JsonObject step)
    {
        TallyOf(step).Unjudged++;
        return Flow.Doubtful;
    }

    /// <param name="received">Null if the step timed out or broke off.</param>
    /// <param name="isExpected">Whether only its rules can fail it.</param>
    public Flow Judge(JsonObject step, Received? received, bool isExpected, Window begin, Window end)
    {
        var checks = (step["check"]?.AsObject() ?? [])
            .Select(check => (Name: check.Key, Passes: Passes(check.Value!.AsObject(), received, begin, end)))
            .ToList();
        if (checks.Exists(check => check.Passes is null)) return Doubt(step);
        var extracts = (step["extract"]?.AsObject() ?? [])
            .Select(one => (one.Key, Values: received is null ? [] : _rules.Extract(one.Value!, received)))
            .ToList();
        var passes = received is not null && isExpected
            && checks.TrueForAll(one => one.Passes == true || step["check"]![one.Name]!["soft"] is not null)
            && extracts.TrueForAll(extract => extract.Values.Count > 0);
        var (tally, counts) = _last = (TallyOf(step), Counts(begin, end));
        (passes ? tally.Successes : tally.Errors).Add(counts);
        foreach (var (name, hasPassed) in checks) tally.Of(name, hasPassed == true).Add(counts);
        user.Ready = end with { To = user.Timing.Noticed(end.To) };
        values.Extracted["status()"] = [$"{received?.Head?.Status ?? 0}"];
        // A step that cleans up gets what the failed step has found.
        foreach (var (name, matches) in extracts.Where(one => one.Values.Count > 0))
        {
            if (!passes && (user.IsInSetup || !name.StartsWith(FlowWriter.Made, default))) continue;
            values.Extracted[name] = matches;
            if (_rules.ExtractsString(step["extract"]![name]!, received!)) values.Strings.Add(name);
            else values.Strings.Remove(name);
        }

        if (!passes) return Flow.Failed;
        if (user.IsInSetup) OfSession.UnionWith(extracts.Select(extract => extract.Key));
        return Flow.Passed;
    }

    /// <summary>The <c>until</c> around these steps has held.</summary>
    public void CountHeld(IEnumerable<JsonObject> steps)
    {
        foreach (var step in steps) TallyOf(step).Held.Add(_last.Counts);
    }

    /// <summary>A loop or a formula has failed, which is an error of the request before.</summary>
    public Flow FailLast()
    {
        _last.Tally.Successes.Add(_last.Counts, -1);
        _last.Tally.Errors.Add(_last.Counts);
        return Flow.Failed;
    }

    /// <summary>The log does not tell whether a condition has failed the request before.</summary>
    public Flow DoubtLast()
    {
        _last.Tally.Successes.Add(_last.Counts, -1);
        _last.Tally.Unjudged++;
        return Flow.Doubtful;
    }

    private Tally TallyOf(JsonObject step) => found.TallyOf(user.Workflow, WorkflowScript.NameOf(step));

    private bool? Passes(JsonObject check, Received? received, Window begin, Window end)
    {
        if (received is null) return false;
        if (JobScript.DurationOf(check["latency"]) is not { } limit) return _rules.Passes(check, received);
        var vague = Timing.Grain + user.Timing.Stalled(begin.From, end.To + Timing.Grain);
        // The kernel does not stamp a close, so a body that ends with one lasts until the loop notices it.
        var latest = Instant.Later(end.To + vague, user.Timing.Noticed(end.To));
        if (latest - begin.From < limit) return true;
        return end.From - begin.To - vague > limit ? false : null;
    }

    /// <summary>Null if it may be of the warm-up, or may have been cut off.</summary>
    private bool? Counts(Window begin, Window end)
    {
        var life = user.Timing.Life;
        if (life.IsStopped && life.Ended <= user.Timing.Noticed(end.To)) return null;
        if (user.IsInSetup || JobScript.DurationOf(user.Workflow.Json["warmUp"]) is not { } warmUp)
            return true;
        if (user.Timing.Noticed(life.Began + warmUp) < begin.From) return true;
        return begin.To < life.Began + warmUp ? false : null;
    }
}
