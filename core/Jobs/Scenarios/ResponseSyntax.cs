namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Questions about the checks, the extracts and the stream of a step.</summary>
public static class ResponseSyntax
{
    /// <summary>Whether anything in the response's body matters to its checks and extracts.</summary>
    public static bool NeedsBody(StepSpec step) =>
        step.Extracts.Any(extract => extract.Source.IsInBody)
        || step.Checks.Any(check => check.Test.IsOnBody);

    /// <summary>Whether a rule would take a part of the body for all of it, as one that counts, negates or
    /// has a default does.</summary>
    public static bool NeedsWholeBody(StepSpec step) => step.Stream is not null
        || SourcesOf(step).Any(source => source.Query is not null)
        || step.Extracts.Any(extract => extract is not { Match: MatchChoice.First, Default: null })
        || TestsOf(step).Any(test => test.IsNegated
            || test is ResponseTest.Value and not { Match: null, Bounds: [], Count: [] });

    /// <summary>Where its rules look.</summary>
    public static IEnumerable<ResponseSource> SourcesOf(StepSpec step) =>
        step.Extracts.Select(extract => extract.Source)
            .Concat(TestsOf(step).OfType<ResponseTest.Value>().Select(value => value.Source));

    private static IEnumerable<ResponseTest> TestsOf(StepSpec step) => step.Checks.Select(check => check.Test)
        .Append(step.WebSocket?.Awaits).Append(step.Stream?.Until).OfType<ResponseTest>();
}
