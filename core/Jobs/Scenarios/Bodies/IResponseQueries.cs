namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

/// <summary>JSON paths by RFC 9535, CSS selectors and XPath. Libraries outside core do the work.</summary>
/// <remarks>Each result depends on the arguments only, unless its time is over.</remarks>
public interface IResponseQueries
{
    const string Overdue = "its query takes more than 1 s; make it simpler";

    /// <summary>The time of one rule begins.</summary>
    void Begin();

    bool IsOverdue();

    /// <summary>What is wrong with a query; null if nothing is.</summary>
    string? FaultOf(QueryLanguage language, string query);

    /// <summary>Null, with the reason, if the body cannot be read.</summary>
    /// <param name="type">Its Content-Type; null without one.</param>
    IParsedBody? Parse(QueryLanguage language, ReadOnlySpan<byte> body, string? type, out string? fault);

    /// <summary>Adds the URLs of the images, scripts and styles of an HTML page, as they are written.
    /// </summary>
    /// <returns>The URL of its base element; null without one.</returns>
    string? FindAssets(ReadOnlySpan<byte> page, List<NamedAsset> found);
}

public enum QueryLanguage : byte { JsonPath, Css, XPath }

/// <summary>A body that many queries can look at.</summary>
public interface IParsedBody
{
    /// <summary>Adds the matches in their order, and stops when the list has
    /// <paramref name="countMax"/>.</summary>
    /// <param name="attribute">Of an element; null for its text.</param>
    /// <returns>Why the query could not be evaluated; null if it was.</returns>
    string? Find(string query, string? attribute, List<FoundValue> found, int countMax);

    /// <summary>What a click on the first match does; null, with the reason, if nothing.</summary>
    PageControl? Click(string query, out string fault)
    {
        fault = "the page is not HTML";
        return null;
    }

    /// <summary>No further query comes, so the next body may have its memory.</summary>
    void Release()
    {
    }
}

/// <summary>A match in a response.</summary>
/// <param name="IsJson">Whether it is written as JSON: a number, an object, a list, true, false or null.
/// </param>
public readonly record struct FoundValue(string Text, bool IsJson = false)
{
    public bool IsNull => IsJson && Text == "null";

    /// <summary>A text as a match; null without one.</summary>
    internal static FoundValue? Of(string? text) => text is null ? null : new FoundValue(text);
}
