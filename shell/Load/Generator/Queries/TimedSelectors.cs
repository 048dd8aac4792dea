using System.Text.RegularExpressions;
using AngleSharp;
using AngleSharp.Css;
using AngleSharp.Css.Dom;
using AngleSharp.Css.Parser;
using AngleSharp.Dom;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>CSS selectors that look at the <see cref="QueryClock"/>. The library can search for very long
/// at one element, so each place where a search branches gets a pseudo-class of ours.</summary>
internal sealed partial class TimedSelectors : ISelector
{
    private const string Name = "in-time";

    private static readonly ICssSelectorParser Parser = NewParser();

    public string Text => $":{Name}";

    public Priority Specificity => Priority.Zero;

    /// <summary>Null for a malformed one.</summary>
    public static ISelector? Parse(string query) =>
        new CssSelectorParser().ParseSelector(query) is { } written
            ? Parser.ParseSelector(Branch().Replace(query, at => at.Length > 0 ? at.Value : $":{Name}"))
                ?? written
            : null;

    /// <inheritdoc cref="IParsedBody.Find"/>
    public static string? Find(
        ISelector? selector, IReadOnlyList<IElement> elements, Func<IElement, string?> valueOf,
        List<FoundValue> found, int countMax)
    {
        if (selector is null) return "the selector with its values is not valid";
        try
        {
            for (var i = 0; i < elements.Count && found.Count < countMax && QueryClock.Check(); i++)
                if (selector.Match(elements[i], elements[0]) && valueOf(elements[i]) is { } value)
                    found.Add(new FoundValue(value));
            return null;
        }
        catch (TimeoutException)
        {
            return IResponseQueries.Overdue;
        }
    }

    public bool Match(IElement element, IElement? scope) => QueryClock.Check();

    public void Accept(ISelectorVisitor visitor) => visitor.PseudoClass(Name);

    private static ICssSelectorParser NewParser()
    {
        var classes = new DefaultPseudoClassSelectorFactory();
        classes.Register(Name, new TimedSelectors());
        return BrowsingContext.New(Configuration.Default.WithOnly<IPseudoClassSelectorFactory>(classes))
            .GetService<ICssSelectorParser>()!;
    }

    // Texts that are no selectors, or else the empty place before a combinator or a search.
    [GeneratedRegex("""
        (?<=[\w*\])])(?=\s*~|\s+[\w.\#*\[:]) | (?=:has\()
        | \\([0-9a-f]{1,6}\s?|.)
        | (\[|:(nth-[\w-]+|contains|lang|dir)\()('(\\.|[^'\\])*'|"(\\.|[^"\\])*"|\\.|[^\])])*
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase)]
    private static partial Regex Branch();
}
