using System.Collections.Immutable;
using System.Text;
using static Hyperscale.Det.Jobs.Scenarios.Bodies.ResponseWords;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Judges a response by one check.</summary>
internal sealed class PreparedCheck
{
    private readonly ResponseTest _test;
    private readonly SlotText _text;
    private readonly PreparedValueCheck? _value;

    public PreparedCheck(CheckSpec check, ScenarioProgram program)
    {
        (Name, _test, Computed) = (check.Name, check.Test, program.ComputedIn(check.Test.Texts));
        if (check.Test is ResponseTest.BodyText body) _text = program.Prepare(body.Text);
        if (check.Test is ResponseTest.Value value) _value = new PreparedValueCheck(value, program);
    }

    public string Name { get; }

    public ImmutableArray<int> Computed { get; }

    public bool IsSoft => _test.IsSoft;

    /// <summary>The kind of its samples.</summary>
    public string SoftError => field ??= $"soft check failed: {Name}";

    /// <summary>Whether it names the status as a good one.</summary>
    public bool Wants(int status) =>
        _test is ResponseTest.Status { IsNegated: false } good && good.Allowed.Contains(status);

    public bool Holds(in ResponseView response, ResponseParts parts, SlotValues values) =>
        _test.IsNegated != _test switch
        {
            ResponseTest.Status status => status.Allowed.Contains(response.Status),
            ResponseTest.Latency latency => response.Latency <= latency.Most,
            ResponseTest.BodyText => TryFindText(response, values, out _),
            ResponseTest.Value => _value!.Holds(response, parts, values),
            _ => throw new System.Diagnostics.UnreachableException($"unhandled {_test}"),
        };

    /// <summary>What the check wants and what the response has, as two short texts for people.</summary>
    public (string Expected, string Actual) Explain(
        in ResponseView response, ResponseParts parts, SlotValues values) => _test switch
        {
            ResponseTest.Status status => (
                (_test.IsNegated ? "a status other than " : "status ")
                    + string.Join(" or ", status.Allowed.Select(Text)),
                $"status {Text(response.Status)}"),
            ResponseTest.Latency latency => (
                $"{(_test.IsNegated ? "more than" : "at most")} {Text(latency.Most)}",
                Text(response.Latency)),
            ResponseTest.BodyText => ExplainText(response, values),
            ResponseTest.Value => _value!.Explain(response, parts, values),
            _ => throw new System.Diagnostics.UnreachableException($"unhandled {_test}"),
        };

    private (string Expected, string Actual) ExplainText(
        in ResponseView response, SlotValues values)
    {
        var text = Quoted(_text.Fill(values));
        if (_test.IsNegated && TryFindText(response, values, out var found))
            return ($"{(response.IsOfStream ? "events" : "a body")} without {text}", Quoted(found));
        return response.Events is { } events
            ? ($"an event that contains {text}", $"not in {Counted(events.Count, "event")}")
            : ($"a body that contains {text}",
                response.Body.IsEmpty ? "an empty body" : Quoted(response.Body));
    }

    /// <param name="found">The body or the event's data, from the text on.</param>
    private bool TryFindText(
        in ResponseView response, SlotValues values, out ReadOnlySpan<byte> found)
    {
        var text = Encoding.UTF8.GetBytes(_text.Fill(values));
        for (var i = 0; i < (response.Events?.Count ?? 1); i++)
        {
            var body = response.Events is { } events ? events.DataOf(i) : response.Body;
            if (body.IndexOf(text) is not (>= 0 and var at)) continue;
            found = body[at..];
            return true;
        }

        found = default;
        return false;
    }
}
