using System.Collections.Immutable;
using System.Text;
using static Hyperscale.Det.Jobs.Scenarios.Bodies.AnswerWords;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Judges an answer by one check.</summary>
internal sealed class PreparedCheck
{
    private readonly AnswerTest _test;
    private readonly SlotText _text;
    private readonly PreparedValueCheck? _value;

    public PreparedCheck(CheckSpec check, ScenarioProgram program)
    {
        (Name, _test, Computed) = (check.Name, check.Test, program.ComputedIn(check.Test.Texts));
        if (check.Test is AnswerTest.BodyText body) _text = program.Prepare(body.Text);
        if (check.Test is AnswerTest.Value value) _value = new PreparedValueCheck(value, program);
    }

    public string Name { get; }

    public ImmutableArray<int> Computed { get; }

    public bool IsSoft => _test.IsSoft;

    /// <summary>Whether it names the status as a good one.</summary>
    public bool Wants(int status) =>
        _test is AnswerTest.Status { IsNegated: false } good && good.Allowed.Contains(status);

    public bool Holds(in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values) =>
        _test.IsNegated != _test switch
        {
            AnswerTest.Status status => status.Allowed.Contains(answer.Status),
            AnswerTest.Latency latency => answer.Latency <= latency.Most,
            AnswerTest.BodyText => TryFindText(answer, values, out _),
            AnswerTest.Value => _value!.Holds(answer, parts, values),
            _ => throw new System.Diagnostics.UnreachableException($"unhandled {_test}"),
        };

    /// <summary>What the check wants and what the answer has, as two short texts for people.</summary>
    public (string Expected, string Actual) Explain(
        in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values) => _test switch
        {
            AnswerTest.Status status => (
                (_test.IsNegated ? "a status other than " : "status ")
                    + string.Join(" or ", status.Allowed.Select(Text)),
                $"status {Text(answer.Status)}"),
            AnswerTest.Latency latency => (
                $"{(_test.IsNegated ? "more than" : "at most")} {Text(latency.Most)}", Text(answer.Latency)),
            AnswerTest.BodyText => ExplainText(answer, values),
            AnswerTest.Value => _value!.Explain(answer, parts, values),
            _ => throw new System.Diagnostics.UnreachableException($"unhandled {_test}"),
        };

    private (string Expected, string Actual) ExplainText(in AnswerView answer, IReadOnlyList<string> values)
    {
        var text = Quoted(_text.Fill(values));
        if (_test.IsNegated && TryFindText(answer, values, out var found))
            return ($"{(answer.IsOfStream ? "events" : "a body")} without {text}", Quoted(found));
        return answer.Events is { } events
            ? ($"an event that contains {text}", $"not in {Counted(events.Count, "event")}")
            : ($"a body that contains {text}", answer.Body.IsEmpty ? "an empty body" : Quoted(answer.Body));
    }

    /// <param name="found">The body or the event's data, from the text on.</param>
    private bool TryFindText(in AnswerView answer, IReadOnlyList<string> values, out ReadOnlySpan<byte> found)
    {
        var text = Encoding.UTF8.GetBytes(_text.Fill(values));
        for (var i = 0; i < (answer.Events?.Count ?? 1); i++)
        {
            var body = answer.Events is { } events ? events.DataOf(i) : answer.Body;
            if (body.IndexOf(text) is not (>= 0 and var at)) continue;
            found = body[at..];
            return true;
        }

        found = default;
        return false;
    }
}
