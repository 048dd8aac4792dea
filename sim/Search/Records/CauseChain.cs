using System.Text.RegularExpressions;
using Hyperscale.Det.Sim.Cluster.Values;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>Tells why a cluster has broken a rule: the step, its cause, the cause of that, and so on.
/// </summary>
internal sealed partial class CauseChain(RunRecord record)
{
    private const int CausesMax = 15;
    private const int EffectsMax = 4;
    private const int DecisionsMax = 12;
    private const int SearchedMax = 2000;

    // Those of the record.
    private readonly List<SeenStep> _steps = [];

    public bool IsEmpty => _steps.Count == 0;

    /// <summary>After the record has seen the step.</summary>
    public void Add(SeenStep step)
    {
        if (record.Steps.Count > _steps.Count) _steps.Add(step);
    }

    /// <summary>Lists of lines, each with its title.</summary>
    /// <param name="isInStep">Whether the rule broke within the last step.</param>
    /// <param name="isThrown">Whether a machine has thrown in that step.</param>
    public IEnumerable<(string Title, List<string> Lines)> Tell(string rule, bool isInStep, bool isThrown)
    {
        var named = Subject().Matches(rule).Select(match => match.Value).Distinct().ToList();
        var subjects = named.FindAll(
            one => !named.Exists(other => other.StartsWith($"{one}/", StringComparison.Ordinal)));
        // What is late breaks its rule at whichever step comes next.
        isInStep &= isThrown || subjects is [] || subjects.Exists(one => IsAbout(_steps[^1], one));
        var chain = ListCauses(isInStep ? _steps.Count - 1 : FindNamed(rule, subjects.FirstOrDefault()));
        if (subjects is [])
            subjects.AddRange(chain.Select(one => FindJob(_steps[one.Step])).OfType<string>().Take(1));
        yield return ($"other decisions about {string.Join(" and ", subjects)}:",
            ListDecisions(subjects, chain));
        yield return (
            $"the causes of the {(isInStep ? "step that broke it" : "last step about it")}, oldest first:",
            Fold(chain.AsEnumerable().Reverse().Select(cause => Describe(cause).ToList())));
    }

    /// <summary>A timer that repeats a step is told once.</summary>
    private static List<string> Fold(IEnumerable<List<string>> steps)
    {
        var (lines, before, repeats) = (new List<string>(), new List<string>(), 0);
        foreach (var step in steps)
        {
            repeats = step.Count > 1 && step.Skip(1).SequenceEqual(before.Skip(1)) ? repeats + 1 : 0;
            if (repeats > 1) lines.RemoveAt(lines.Count - 1);
            if (repeats == 0) lines.AddRange(step);
            else lines.Add($"{step[0]}, and has done that {repeats + 1} times");
            before = step;
        }

        return lines;
    }

    private static bool IsAbout(SeenStep step, string subject) => !StepWords.IsIdle(step)
        && TextsOf(step).Any(text => text.Contains(subject, StringComparison.Ordinal));

    private static IEnumerable<string> TextsOf(SeenStep step) =>
        step.Effects.Concat(step.Inner).Select(one => one.Effect).Prepend(step.Input)
            .Select(one => RecordText.Of(one, SearchedMax));

    private static string? FindJob(SeenStep step) =>
        TextsOf(step).Select(text => JobId().Match(text).Value).FirstOrDefault(id => id != "");

    private static IEnumerable<string> Indent(IEnumerable<string> lines) =>
        lines.Select(line => $"    {line}");

    private int FindNamed(string rule, string? subject)
    {
        var named = subject is null
            ? _steps.FindLastIndex(step =>
                rule.Contains(step.Node, StringComparison.Ordinal) && !StepWords.IsIdle(step))
            : _steps.FindLastIndex(step => IsAbout(step, subject));
        return named >= 0 ? named : Math.Max(0, _steps.FindLastIndex(step => !StepWords.IsIdle(step)));
    }

    /// <summary>The newest first, each with the effect that has led on. Idle timers only set each other.
    /// </summary>
    private List<Cause> ListCauses(int last)
    {
        var chain = new List<Cause> { new(last, -1) };
        var cause = record.Steps[last].Cause;
        for (; cause != Cause.None && chain.Count < CausesMax; cause = record.Steps[cause.Step].Cause)
            if (cause.Effect >= 0 || !StepWords.IsIdle(_steps[cause.Step])) chain.Add(cause);
        return chain;
    }

    private IEnumerable<string> Describe(Cause cause)
    {
        var step = _steps[cause.Step];
        var deeds = cause.Effect < 0
            ? StepWords.ListDeeds(step).Take(EffectsMax)
            : new[] { StepWords.DescribeDeed(step, step.Effects[cause.Effect]) }.OfType<string>();
        return Indent(StepWords.ListDecisions(step).Take(EffectsMax).Concat(deeds))
            .Prepend(StepWords.Describe(step));
    }

    // What a node remembers causes nothing directly, but a wrong decision is often such a memory.
    private List<string> ListDecisions(List<string> subjects, List<Cause> chain)
    {
        var decisions =
            from index in Enumerable.Range(0, _steps.Count).Reverse()
            where !chain.Exists(cause => cause.Step == index)
            let step = _steps[index]
            from line in StepWords.ListDecisions(step).Reverse()
            where subjects.Exists(subject => line.Contains(subject, StringComparison.Ordinal))
            select (step, line);
        return
        [
            .. decisions.DistinctBy(one => (one.step.Node, one.line)).Take(DecisionsMax).Reverse()
                .GroupBy(one => one.step, one => one.line)
                .SelectMany(same => Indent(same).Prepend(StepWords.Describe(same.Key))),
        ];
    }

    [GeneratedRegex(@"\b[0-9]{3}-[0-9]{10}\b")]
    private static partial Regex JobId();

    /// <summary>A job, one of its slots, or a workflow in that slot with all its attempts.</summary>
    [GeneratedRegex(@"\b[0-9]{3}-[0-9]{10}(/[0-9]+\.[0-9]+(/w[0-9]+)?)?\b")]
    private static partial Regex Subject();
}
