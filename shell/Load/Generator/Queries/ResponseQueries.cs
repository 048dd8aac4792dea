using System.Runtime.CompilerServices;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Evaluates JSON paths with JsonPath.Net, and CSS selectors with AngleSharp; for one thread.
/// </summary>
/// <remarks>It names no type of either library, so each is loaded only when a job needs it.</remarks>
public sealed class ResponseQueries : IResponseQueries
{
    private IQueryLanguage? _json;
    private IQueryLanguage? _css;
    private IQueryLanguage? _xml;
    private RecentPages? _pages;

    private static ReadOnlySpan<byte> Document => """{ "a": [{ "b": 1, "c": "d" }] }"""u8;

    private static ReadOnlySpan<byte> Xml =>
        """<?xml version="1.0"?><a:b xmlns:a="a"><d c="a">&amp;<![CDATA[a]]></d><d/></a:b>"""u8;

    private static ReadOnlySpan<byte> Page => """
        <!DOCTYPE html><title>a</title><script>a</script><p>a &amp; <a href="a">a</a></p>
        <link rel="stylesheet" href="a"><img src="a"><form><input name="a"><button></button></form>
        <table><tr><td>a</table><ul><li>a</ul>
        """u8;

    /// <summary>With the libraries that the steps need loaded and compiled. That takes so long that it would
    /// count as the latency of other users' requests.</summary>
    internal static ResponseQueries ReadyFor(IReadOnlyList<StepSpec> steps)
    {
        var queries = new ResponseQueries();
        queries.Begin();
        if (steps.Any(step => step.Request.AssetHosts is not null)) _ = queries.FindAssets(Page, []);
        if (steps.Any(step => step.Request.Click is not null))
            _ = queries.Parse(QueryLanguage.Css, Page, null, out _)!.Click("form", out _);
        foreach (var source in steps.SelectMany(ResponseSyntax.SourcesOf))
        {
            if (source is ResponseSource.JsonQuery query)
                queries.Rehearse(QueryLanguage.JsonPath, Document, "$..[?@.b > 0]", query.Path);
            if (source is ResponseSource.XPath xml)
                queries.Rehearse(QueryLanguage.XPath, Xml, "//d", xml.Path);
            if (source is not ResponseSource.Css css) continue;
            queries.Rehearse(QueryLanguage.Css, Page, "form [name=a], p", css.Selector);
            queries.Rehearse(QueryLanguage.Css, Xml, "a|b [c], d", css.Selector);
        }

        return queries;
    }

    public void Begin() => QueryClock.Begin();

    public bool IsOverdue() => QueryClock.IsOverdue();

    public string? FaultOf(QueryLanguage language, string query) => Of(language).FaultOf(query);

    public IParsedBody? Parse(
        QueryLanguage language, ReadOnlySpan<byte> body, string? type, out string? fault) =>
        Of(language).Parse(body, type, out fault);

    public string? FindAssets(ReadOnlySpan<byte> page, List<NamedAsset> found) =>
        (_pages ??= new RecentPages()).FindAssets(page, found);

    private void Rehearse(QueryLanguage language, ReadOnlySpan<byte> body, string matching, TextTemplate own)
    {
        Begin();
        var parsed = Parse(language, body, null, out _)!;
        foreach (var query in (string[])[matching, own.Fill(_ => "1")]) _ = parsed.Find(query, null, [], 1);
    }

    private IQueryLanguage Of(QueryLanguage language) =>
        language == QueryLanguage.Css ? _css ??= NewCss()
        : language == QueryLanguage.XPath ? _xml ??= new XPathQueries()
        : _json ??= NewJson();

    // To compile a method loads what it names, also in a branch that is never taken.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static CssQueries NewCss() => new();

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static JsonQueries NewJson() => new();
}

/// <summary>One language of <see cref="IResponseQueries"/>.</summary>
internal interface IQueryLanguage
{
    string? FaultOf(string query);

    IParsedBody? Parse(ReadOnlySpan<byte> body, string? type, out string? fault);
}
