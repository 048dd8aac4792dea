using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Load.Generator.Rehearsals;

/// <summary>Gives a step rules of the same kinds that hold for every <see cref="OwnAnswer"/>. The job's own
/// would fail there, and end the run.</summary>
internal static class OwnRules
{
    private static readonly TextTemplate One = TextTemplate.Literal("1");

    public static StepSpec In(StepSpec step) => step with
    {
        Checks = [.. step.Checks.Select(check => check with { Test = Like(check.Test)! })],
        Extracts = [.. step.Extracts.Select(extract => extract with { Source = Like(extract.Source) })],
        WebSocket = step.WebSocket is { } socket ? socket with { Awaits = Like(socket.Awaits) } : null,
        Stream = step.Stream is { } stream
            ? new StreamSpec(
                stream.Format, stream.Events is null ? null : stream.Until is null ? 1 : 2,
                Like(stream.Until), stream.Duration is null ? null : step.Request.Timeout)
            : null,
    };

    private static AnswerTest? Like(AnswerTest? test) => test switch
    {
        AnswerTest.Status => new AnswerTest.Status([101, 200]),
        AnswerTest.BodyText => new AnswerTest.BodyText(One),
        AnswerTest.Latency => new AnswerTest.Latency(Duration.FromMinutes(1)),
        AnswerTest.Value { Source: AnswerSource.EventData } data =>
            new AnswerTest.Value(Like(data.Source), null, One) { Match = data.Match },
        AnswerTest.Value value => new AnswerTest.Value(
            Like(value.Source), value.Is is null ? null : One, value.Contains is null ? null : One)
        {
            Bounds = Like(value.Bounds),
            Count = Like(value.Count),
            Match = value.Match,
        },
        _ => test,
    };

    private static IReadOnlyList<NumberBound> Like(IReadOnlyList<NumberBound> bounds) =>
        bounds.Count == 0 ? bounds : [new NumberBound(NumberRelation.AtLeast, One)];

    private static AnswerSource Like(AnswerSource source)
    {
        var own = source switch
        {
            AnswerSource.Json or AnswerSource.XPath => new AnswerSource.Json(JsonPath.TryParse("$.a[0].c")!),
            AnswerSource.JsonQuery => new AnswerSource.JsonQuery(TextTemplate.Literal("$.a[*]['b','c']")),
            AnswerSource.Css css =>
                new AnswerSource.Css(TextTemplate.Literal("p"), css.Attribute is null ? null : "a"),
            AnswerSource.Regex => new AnswerSource.Regex("""b":(\d+),"""),
            AnswerSource.Header header => new AnswerSource.Header("a", header.Pattern is null ? null : ".+"),
            AnswerSource.Cookie => new AnswerSource.Cookie("a"),
            _ => source,
        };
        return own with { Event = source.Event is null ? null : "a" };
    }
}
