namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

/// <summary>A link of a page, or a form with the button that submits it.</summary>
/// <param name="Reference">Its URL as the page has it; null for a form without an action.</param>
/// <param name="Entries">What the form sends if nobody types; null for a link.</param>
public sealed record PageControl(string? Reference, IReadOnlyList<FormEntry>? Entries = null)
{
    public FormEncoding Encoding { get; init; }

    /// <summary>Of all fields of the form, also of those that send nothing.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];
}

/// <summary>How a request carries the entries of a form. All but the first are sent with POST.</summary>
public enum FormEncoding : byte { Query, UrlEncoded, Multipart, PlainText }

/// <param name="Value">Of an upload, the name of a file of the job; empty if none was chosen.</param>
public sealed record FormEntry(string Name, string Value, bool IsUpload = false)
{
    /// <summary>Null unless the job gives it.</summary>
    public string? ContentType { get; init; }
}
