using System.Globalization;
using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>The text of a JSON path or a CSS selector. Both have brackets, quotes and escapes alike.
/// </summary>
internal static class QueryText
{
    public const int LengthMax = 1024;

    /// <summary>The parsers call themselves for each bracket, and try several readings of it.</summary>
    public const int DepthMax = 6;

    /// <summary>How deep brackets stand in each other.</summary>
    public static int DepthOf(string query)
    {
        var (depth, deepest, quote) = (0, 0, '\0');
        for (var i = 0; i < query.Length; i++)
        {
            if (query[i] == '\\') i++;
            else if (quote != '\0' || query[i] is '\'' or '"') quote = QuoteAfter(query[i], quote);
            else if (query[i] is '(' or '[') deepest = Math.Max(deepest, ++depth);
            else if (query[i] is ')' or ']') depth = Math.Max(0, depth - 1);
        }

        return deepest;
    }

    /// <summary>The query with its values. Null if a value outside of quotes is more than a word or a
    /// number, as it would change what the query means.</summary>
    public static string? Fill(SlotText query, QueryLanguage language, IReadOnlyList<string> values)
    {
        var (filled, quote) = (new StringBuilder(), '\0');
        foreach (var part in query.Parts)
        {
            var text = part.In(values);
            if (!part.IsValue)
            {
                filled.Append(text);
                for (var i = 0; i < text.Length; i++)
                {
                    if (text[i] == '\\') i++;
                    else quote = QuoteAfter(text[i], quote);
                }
            }
            // XPath has no escapes.
            else if (quote != '\0' && language == QueryLanguage.XPath)
            {
                if (text.Contains(quote, StringComparison.Ordinal)) return null;
                filled.Append(text);
            }
            else if (quote != '\0') AddQuoted(filled, text, quote, language);
            else if (IsWord(text)) filled.Append(text);
            else return null;
        }

        return filled.ToString();
    }

    private static bool IsWord(string text) => text.Length <= LengthMax
        && (text.All(c => char.IsLetterOrDigit(c) || c is '_' or '-')
            || ConditionSide.NumberOf(text) is not null);

    private static char QuoteAfter(char c, char quote) =>
        quote == '\0' ? (c is '\'' or '"' ? c : quote) : (c == quote ? '\0' : quote);

    private static void AddQuoted(StringBuilder filled, string value, char quote, QueryLanguage language)
    {
        foreach (var c in value)
        {
            if (c == quote || c == '\\') filled.Append('\\').Append(c);
            else if (c >= ' ') filled.Append(c);
            else
                filled.Append(language == QueryLanguage.Css ? "\\00" : "\\u")
                    .Append(((int)c).ToString("x4", CultureInfo.InvariantCulture))
                    .Append(language == QueryLanguage.Css ? " " : "");
        }
    }
}
