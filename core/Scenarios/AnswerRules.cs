using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios.Bodies;

namespace Hyperscale.Det.Scenarios;

/// <summary>Takes a value out of an answer for later steps: <c>${Variable}</c>.</summary>
public sealed record ExtractSpec(string Variable, AnswerSource Source)
{
    public MatchChoice Match { get; init; }

    /// <summary>The value if nothing is found; null if the step fails then.</summary>
    public TextTemplate? Default { get; init; }

    internal IEnumerable<TextTemplate?> Texts => [Source.Query, Default];
}

/// <summary>Which matches a rule takes, if there are several.</summary>
public enum MatchChoice : byte
{
    First,
    Last,

    /// <summary>For extracts only.</summary>
    Random,

    /// <summary>An extract gives a JSON list. A check holds if each match fits.</summary>
    All,

    /// <summary>For checks only.</summary>
    Any,
}

/// <summary>A part of an answer.</summary>
public abstract record AnswerSource
{
    private AnswerSource() { }

    /// <summary>In a stream, the type of the events that it looks at; null for all.</summary>
    public string? Event { get; init; }

    public bool IsInBody => this is not (Header or Cookie);

    /// <summary>Its path, selector, pattern or name.</summary>
    public string Written => this switch
    {
        Json json => json.Path.Written,
        JsonQuery query => query.Path.Written,
        Css css => css.Selector.Written,
        Header header => header.Name,
        Regex regex => regex.Pattern,
        Cookie cookie => cookie.Name,
        EventData => Event ?? EventData.AnyType,
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {GetType().Name}"),
    };

    /// <summary>What <see cref="IAnswerQueries"/> evaluates; null if core finds the part itself.</summary>
    internal TextTemplate? Query => (this as JsonQuery)?.Path ?? (this as Css)?.Selector;

    /// <summary>One value of a JSON body.</summary>
    public sealed record Json(JsonPath Path) : AnswerSource;

    /// <summary>The values of a JSON body that any other path of RFC 9535 selects.</summary>
    public sealed record JsonQuery(TextTemplate Path) : AnswerSource;

    /// <summary>Elements of an HTML or XML body.</summary>
    /// <param name="Attribute">Null for the element's text.</param>
    public sealed record Css(TextTemplate Selector, string? Attribute) : AnswerSource;

    public sealed record Header(string Name) : AnswerSource;

    /// <summary>The first group of a match in the body, or the whole match without a group.</summary>
    public sealed record Regex(string Pattern) : AnswerSource
    {
        /// <summary>The time for a match grows with the body's length only.</summary>
        public const RegexOptions Options = RegexOptions.NonBacktracking | RegexOptions.CultureInvariant;
    }

    public sealed record Cookie(string Name) : AnswerSource;

    /// <summary>The whole data of an event.</summary>
    public sealed record EventData : AnswerSource
    {
        /// <summary>Stands for every type in the job file.</summary>
        public const string AnyType = "*";
    }
}

/// <summary>A named condition on an answer.</summary>
public sealed record CheckSpec(string Name, AnswerTest Test);

public abstract record AnswerTest
{
    private AnswerTest() { }

    /// <summary>Whether it holds exactly when its condition does not.</summary>
    public bool IsNegated { get; init; }

    public bool IsOnBody => this is BodyText or Value { Source.IsInBody: true };

    internal IEnumerable<TextTemplate?> Texts => this switch
    {
        BodyText body => [body.Text],
        Value value =>
        [
            value.Source.Query, value.Is, value.Contains,
            .. value.Bounds.Concat(value.Count).Select(bound => bound.Number),
        ],
        _ => [],
    };

    public sealed record Status(IReadOnlyList<int> Allowed) : AnswerTest;

    /// <summary>The body contains a text.</summary>
    public sealed record BodyText(TextTemplate Text) : AnswerTest;

    public sealed record Latency(Duration Most) : AnswerTest;

    /// <summary>A part of the answer is there and, if given, is or contains a text.</summary>
    public sealed record Value(AnswerSource Source, TextTemplate? Is, TextTemplate? Contains) : AnswerTest
    {
        /// <summary>Whether the part must be a null of JSON. Then it has no other condition.</summary>
        public bool IsNull { get; init; }

        /// <summary>If there are any, the part is a number within them.</summary>
        public IReadOnlyList<NumberBound> Bounds { get; init; } = [];

        /// <summary>Bounds of how many matches fit; empty if they are not counted.</summary>
        public IReadOnlyList<NumberBound> Count { get; init; } = [];

        /// <summary>Null if the job file does not say.</summary>
        public MatchChoice? Match { get; init; }
    }
}

public sealed record NumberBound(NumberRelation Relation, TextTemplate Number);

public enum NumberRelation : byte { Above, AtLeast, Below, AtMost, Exactly }

/// <summary>A step reads its answer as events, while they come. It ends when the server ends the answer, or
/// at the first of the given ends.</summary>
/// <param name="Events">After how many events it ends.</param>
/// <param name="Until">The event that it ends with.</param>
/// <param name="Duration">How long after the request's start it ends. It replaces the timeout.</param>
public sealed record StreamSpec(StreamFormat Format, int? Events, AnswerTest? Until, Duration? Duration)
{
    public const string ContentType = "text/event-stream";
}
