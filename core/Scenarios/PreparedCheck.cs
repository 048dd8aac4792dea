using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Scenarios;

/// <summary>Judges an answer by one check.</summary>
internal sealed class PreparedCheck
{
    private const int ShownMax = 200;

    private readonly AnswerTest _test;
    private readonly SlotText? _is;
    private readonly SlotText? _contains;

    public PreparedCheck(CheckSpec check, ScenarioProgram program)
    {
        (Name, _test) = (check.Name, check.Test);
        if (check.Test is AnswerTest.BodyText body) _contains = program.Prepare(body.Text);
        if (check.Test is not AnswerTest.Value value) return;
        _is = value.Is is null ? null : program.Prepare(value.Is);
        _contains = value.Contains is null ? null : program.Prepare(value.Contains);
    }

    public string Name { get; }

    /// <summary>Whether it names the status as a good one.</summary>
    public bool Wants(int status) => _test is AnswerTest.Status good && good.Allowed.Contains(status);

    public bool Holds(in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values) => _test switch
    {
        AnswerTest.Status status => status.Allowed.Contains(answer.Status),
        AnswerTest.Latency latency => answer.Latency <= latency.Most,
        AnswerTest.BodyText =>
            answer.Body.IndexOf(Encoding.UTF8.GetBytes(_contains!.Value.Fill(values))) >= 0,
        AnswerTest.Value { Source: AnswerSource.Header header } =>
            AnyFits(answer.Headers(header.Name), values),
        AnswerTest.Value value => Find(value.Source, answer, parts) is { } found && Fits(found, values),
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {_test}"),
    };

    /// <summary>What the check wants and what the answer has, as two short texts for people.</summary>
    public (string Expected, string Actual) Explain(
        in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values) => _test switch
        {
            AnswerTest.Status status => (
                $"status {string.Join(" or ", status.Allowed.Select(Text))}",
                $"status {Text(answer.Status)}"),
            AnswerTest.Latency latency => ($"at most {Text(latency.Most)}", Text(answer.Latency)),
            AnswerTest.BodyText => (
                $"a body that contains {Quoted(_contains!.Value.Fill(values))}",
                answer.Body.IsEmpty ? "an empty body" : Quoted(StartOf(answer.Body))),
            AnswerTest.Value value => (
                Wanted(values),
                Find(value.Source, answer, parts) is { } found ? Quoted(found) : "nothing found"),
            _ => throw new System.Diagnostics.UnreachableException($"unhandled {_test}"),
        };

    // A login that sets no cookie must fail its check, even if an earlier page has set one of that name.
    private static string? Find(AnswerSource source, in AnswerView answer, AnswerParts parts) =>
        source is AnswerSource.Cookie cookie
            ? answer.Cookie(cookie.Name, isOfStep: true)
            : parts.Find(source, answer);

    private static string StartOf(ReadOnlySpan<byte> body) =>
        Encoding.UTF8.GetString(body[..Math.Min(body.Length, 4 * ShownMax)]);

    private static string Quoted(string text) =>
        text.Length <= ShownMax ? $"\"{text}\"" : $"\"{ClippedText.Of(text, ShownMax)}\"...";

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Text(Duration time) =>
        $"{(time.Nanoseconds / 1e6).ToString("0.###", CultureInfo.InvariantCulture)}ms";

    private bool AnyFits(List<string> found, IReadOnlyList<string> values) =>
        found.Exists(value => Fits(value, values));

    private bool Fits(string found, IReadOnlyList<string> values) =>
        (_is is null || found == _is.Value.Fill(values))
        && (_contains is null || found.Contains(_contains.Value.Fill(values), StringComparison.Ordinal));

    private string Wanted(IReadOnlyList<string> values) => (_is, _contains) switch
    {
        ({ } text, null) => Quoted(text.Fill(values)),
        (null, { } part) => $"a value that contains {Quoted(part.Fill(values))}",
        ({ } text, { } part) => $"{Quoted(text.Fill(values))}, containing {Quoted(part.Fill(values))}",
        _ => "any value",
    };
}
