using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Jobs.Scenarios.Pages;

/// <summary>The request that a click makes.</summary>
/// <param name="Page">Has the link or the form.</param>
/// <param name="Entries">Null for a link.</param>
public sealed record ClickedRequest(
    PageUrl Page, PageUrl Url, FormEncoding Encoding, IReadOnlyList<FormEntry>? Entries)
{
    public string Method => Encoding == FormEncoding.Query ? "GET" : "POST";

    /// <summary>Of the form's names and values.</summary>
    public Encoding Charset { get; init; } = System.Text.Encoding.UTF8;

    /// <summary>A field that the job fills although the form lacks it; null without one.</summary>
    internal string? UnknownField { get; init; }

    /// <summary>Whether it leads to a host that the job does not name, and so must not be sent.</summary>
    internal bool IsForbidden { get; init; }
}

/// <summary>The page that a user has open, and the last piece of HTML that has come since.</summary>
internal sealed class LastPage(ResponseParts parts, NamedHosts hosts)
{
    private const string NoPage = "no earlier response was an HTML page";

    private Html? _page;
    private Html? _piece;
    private string _whyNone = NoPage;

    // The one that the parts still have as their response, so that they need not parse it again.
    private Html? _parsed;

    /// <summary>Null without a page.</summary>
    public PageUrl? Url => _page?.Url;

    public void Close(string why = NoPage) => (_page, _piece, _whyNone) = (null, null, why);

    /// <summary>The parts are done with their response.</summary>
    public void EndResponse() => _parsed = null;

    public void Take(in ResponseView response, ProgramStep step)
    {
        var isOfScript = step.Role == RequestRole.Script;
        // A browser would have left the page.
        if (Redirect.IsStatus(response.Status) && !isOfScript)
            Close("the last page is a redirect; set redirects to follow it");
        if (!response.IsPage) return;

        var html = new Html(
            response.Site.ToUrl(), response.Body.ToArray(), response.Header("Content-Type"),
            IsOwn: !response.IsFromOtherHost);
        var isWhole = step.Request.Click is not null || HtmlPieces.IsWhole(response.Body);
        var isBeside = _page is not null && html.Url.HasServerOf(_page.Url);
        if (_page is null || (!isOfScript && (isWhole || !isBeside)))
            (_page, _piece, _parsed) = (html, null, html);
        else if (isBeside)
            _parsed = _piece = isOfScript && !isWhole ? html with { Url = _page.Url } : html;
    }

    /// <summary>Null, with the reason, if the step's click makes no request.</summary>
    public ClickedRequest? Click(ProgramStep step, SlotText selector, SlotValues values, out string fault)
    {
        fault = _whyNone;
        if (_page is null) return null;
        fault = "a placeholder outside of quotes has a value that is neither a word nor a number";
        if (QueryText.Fill(selector, QueryLanguage.Css, values) is not { } query) return null;

        var html = _piece ?? _page;
        var (control, from) = Find(html, query, out fault);
        if (_piece is not null && fault == PageControl.NoElement)
            (control, from) = Find(html = _page, query, out fault);
        if (control is null) return null;

        var url = control.Reference is { } reference ? from.Resolve(reference) : html.Url;
        var typed = TypedBy(step, values);
        var emptied = (step.Step.Request.Body as RequestBody.Form)?.Emptied ?? [];
        fault = FindFault(control, url, html.Url, isFilled: typed.Count + emptied.Count > 0) ?? "";
        if (url is null || fault != "") return null;

        var request = new ClickedRequest(html.Url, url, control.Encoding, Entries: null)
        {
            IsForbidden = !hosts.AllowsClick(html.Url, html.IsOwn, url),
        };
        if (control.Entries is not { } fields) return request;

        var charset = BodyCharset.OfForm(control.Charsets, html.Type, html.Body);
        return request with
        {
            Entries = [.. FormFilling.Fill(fields, typed, emptied).Select(entry => Named(entry, charset))],
            Charset = charset,
            UnknownField = typed.Select(entry => entry.Name).Concat(emptied)
                .FirstOrDefault(name => fields.All(field => field.Name != name)),
        };
    }

    private static string? FindFault(PageControl control, PageUrl? url, PageUrl page, bool isFilled)
    {
        if (url is null) return "it leads to no http or https URL";
        if (control.Entries is not null) return null;
        if (isFilled) return "it is a link, which has no fields to fill";
        return url == page && control.Reference?.Contains('#', StringComparison.Ordinal) == true
            ? "it leads to a place in the same page, so only a script can send a request"
            : null;
    }

    private static FormEntry Named(FormEntry entry, Encoding charset) =>
        entry.Kind == FieldKind.Hidden && entry.Name.Equals("_charset_", StringComparison.OrdinalIgnoreCase)
            ? entry with { Value = charset is UTF8Encoding ? "UTF-8" : charset.WebName }
            : entry;

    private static List<FormEntry> TypedBy(ProgramStep step, SlotValues values)
    {
        var texts = new Queue<FormEntry>(
            step.Request.Fields.Select(field => new FormEntry(field.Name, field.Value.Fill(values))));
        if (step.Step.Request.Body is not RequestBody.Multipart form) return [.. texts];
        return
        [
            .. form.Parts.Select(part =>
                (part.File is { } file ? new FormEntry(part.Name, file, FieldKind.Upload) : texts.Dequeue())
                    with { ContentType = part.ContentType }),
        ];
    }

    /// <returns>Also what its reference is resolved against.</returns>
    private (PageControl? Control, PageUrl From) Find(Html html, string query, out string fault)
    {
        var isParsed = ReferenceEquals(html, _parsed);
        if (!isParsed) parts.Forget();
        parts.Begin();
        var parsed = parts.ParseHtml(html.Body, html.Type);
        fault = parts.Fault ?? "";
        var control = parsed?.Click(query, out fault);
        var from = control is null ? html.Url : html.Url.WithBase(ResponseParts.FindBase(parsed));
        if (!isParsed) parts.Forget();
        return (control, from);
    }

    /// <param name="IsOwn">Whether it is from the host that its step names.</param>
    private sealed record Html(PageUrl Url, byte[] Body, string? Type, bool IsOwn);
}
