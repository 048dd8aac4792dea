namespace Hyperscale.Det.Scenarios;

/// <summary>Questions about the checks, the extracts and the stream of a step.</summary>
public static class AnswerSyntax
{
    /// <summary>Whether the step needs protocol 4.5: older nodes refuse its rules.</summary>
    public static bool IsNew(StepSpec step) => step.Stream is not null
        || TestsOf(step).Any(IsNew)
        || step.Extracts.Any(extract =>
            extract.Source.Query is not null || extract.Match != MatchChoice.First
            || extract.Default is not null);

    /// <summary>Whether a rule of the step has <c>is: null</c>.</summary>
    public static bool ComparesWithNull(StepSpec step) =>
        TestsOf(step).Any(test => test is AnswerTest.Value { IsNull: true });

    /// <summary>Whether anything in the answer's body matters to its checks and extracts.</summary>
    public static bool NeedsBody(StepSpec step) =>
        step.Extracts.Any(extract => extract.Source.IsInBody)
        || step.Checks.Any(check => check.Test.IsOnBody);

    /// <summary>Where its rules look.</summary>
    public static IEnumerable<AnswerSource> SourcesOf(StepSpec step) =>
        step.Extracts.Select(extract => extract.Source)
            .Concat(TestsOf(step).OfType<AnswerTest.Value>().Select(value => value.Source));

    internal static IEnumerable<TextTemplate?> TextsOf(StepSpec step) =>
        TestsOf(step).SelectMany(test => test.Texts).Concat(step.Extracts.SelectMany(one => one.Texts));

    private static IEnumerable<AnswerTest> TestsOf(StepSpec step) => step.Checks.Select(check => check.Test)
        .Append(step.WebSocket?.Awaits).Append(step.Stream?.Until).OfType<AnswerTest>();

    private static bool IsNew(AnswerTest test) => test.IsNegated || (test is AnswerTest.Value value
        && (value.Source.Query is not null || value.Match is not null
            || value.Bounds.Count + value.Count.Count > 0));
}
