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

    /// <summary>A field that the job fills although the form lacks it; null without one.</summary>
    internal string? UnknownField { get; init; }

    /// <summary>Whether it leads to a host that the job does not name, and so must not be sent.</summary>
    internal bool IsForbidden { get; init; }
}

/// <summary>The page that a user has open: the last HTML response of its iteration.</summary>
internal sealed class LastPage(ResponseParts parts, NamedHosts hosts)
{
    private const string NoPage = "no earlier response was an HTML page";

    private byte[] _body = [];
    private string? _type;
    private bool _isOwn;
    private string _whyNone = NoPage;

    /// <summary>Null without a page.</summary>
    public PageUrl? Url { get; private set; }

    /// <summary>Whether the parts still have the page as their response, and need not parse it again.
    /// </summary>
    public bool IsParsed { get; set; }

    public void Close(string why = NoPage) => (Url, _body, _whyNone) = (null, [], why);

    public void Take(in ResponseView response)
    {
        // A browser would have left the page.
        if (Redirect.IsStatus(response.Status))
            Close("the last page is a redirect; set redirects to follow it");
        if (!response.IsPage) return;
        (Url, _body, _type) =
            (response.Site.ToUrl(), response.Body.ToArray(), response.Header("Content-Type"));
        _isOwn = !response.IsFromOtherHost;
        IsParsed = true;
    }

    /// <summary>Null, with the reason, if the step's click makes no request.</summary>
    public ClickedRequest? Click(ProgramStep step, SlotText selector, SlotValues values, out string fault)
    {
        fault = _whyNone;
        if (Url is not { } page) return null;
        fault = "a placeholder outside of quotes has a value that is neither a word nor a number";
        if (QueryText.Fill(selector, QueryLanguage.Css, values) is not { } query) return null;

        if (!IsParsed) parts.Forget();
        parts.Begin();
        var parsed = parts.ParseHtml(_body, _type);
        if (!IsParsed) parts.Forget();
        fault = parts.Fault ?? "";
        if (parsed?.Click(query, out fault) is not { } control) return null;

        var url = control.Reference is { } reference
            ? page.WithBase(ResponseParts.FindBase(parsed)).Resolve(reference)
            : page;
        var typed = TypedBy(step, values);
        fault =
            url is null ? "it leads to no http or https URL" : "it is a link, which has no fields to fill";
        if (url is null || (control.Entries is null && typed is not [])) return null;
        return new ClickedRequest(page, url, control.Encoding, Filled(control.Entries, typed))
        {
            UnknownField = typed.Find(entry => !control.Names.Contains(entry.Name))?.Name,
            IsForbidden = !hosts.AllowsClick(page, _isOwn, url),
        };
    }

    private static List<FormEntry> TypedBy(ProgramStep step, SlotValues values)
    {
        var texts = new Queue<FormEntry>(
            step.Request.Fields.Select(field => new FormEntry(field.Name, field.Value.Fill(values))));
        if (step.Step.Request.Body is not RequestBody.Multipart form) return [.. texts];
        return
        [
            .. form.Parts.Select(part =>
                (part.File is { } file ? new FormEntry(part.Name, file, IsUpload: true) : texts.Dequeue())
                    with { ContentType = part.ContentType }),
        ];
    }

    // What the job types takes the place of the first entry of its name. The others of that name go.
    private static List<FormEntry>? Filled(IReadOnlyList<FormEntry>? entries, List<FormEntry> typed)
    {
        if (entries is null) return null;
        var (filled, left) = (new List<FormEntry>(), typed.ToList());
        foreach (var entry in entries)
        {
            if (!typed.Exists(one => one.Name == entry.Name)) filled.Add(entry);
            filled.AddRange(left.Where(one => one.Name == entry.Name));
            left.RemoveAll(one => one.Name == entry.Name);
        }

        return [.. filled, .. left];
    }
}
