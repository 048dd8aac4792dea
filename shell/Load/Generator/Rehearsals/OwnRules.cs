using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Load.Generator.Rehearsals;

/// <summary>Gives a step rules of the same kinds that hold for every <see cref="OwnResponse"/>. The job's own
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

    private static ResponseTest? Like(ResponseTest? test) => test switch
    {
        ResponseTest.Status => new ResponseTest.Status([101, 200]),
        ResponseTest.BodyText => new ResponseTest.BodyText(One),
        ResponseTest.Latency => new ResponseTest.Latency(Duration.FromMinutes(1)),
        ResponseTest.Value { Source: ResponseSource.EventData or ResponseSource.Css { IsLink: true } } data =>
            new ResponseTest.Value(Like(data.Source), null, One) { Match = data.Match },
        ResponseTest.Value value => new ResponseTest.Value(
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

    private static ResponseSource Like(ResponseSource source)
    {
        var own = source switch
        {
            ResponseSource.Json or ResponseSource.XPath =>
                new ResponseSource.Json(JsonPath.TryParse("$.a[0].c")!),
            ResponseSource.JsonQuery => new ResponseSource.JsonQuery(TextTemplate.Literal("$.a[*]['b','c']")),
            ResponseSource.Css css => css with
            {
                Selector = TextTemplate.Literal("p"),
                Attribute = css.Attribute is null ? null : "a",
            },
            ResponseSource.Url => new ResponseSource.Url(":(1)/"),
            ResponseSource.Regex => new ResponseSource.Regex("""b":(\d+),"""),
            ResponseSource.Header header =>
                new ResponseSource.Header("a", header.Pattern is null ? null : ".+"),
            ResponseSource.Cookie => new ResponseSource.Cookie("a"),
            _ => source,
        };
        return own with { Event = source.Event is null ? null : "a" };
    }
}
