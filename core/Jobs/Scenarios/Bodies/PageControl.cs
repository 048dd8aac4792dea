namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

/// <summary>A link of a page, or a form with the button that submits it.</summary>
/// <param name="Reference">Its URL as the page has it; null for a form without an action.</param>
/// <param name="Entries">The fields of the form, as they are if nobody types; null for a link.</param>
public sealed record PageControl(string? Reference, IReadOnlyList<FormEntry>? Entries = null)
{
    public const string NoElement = "the page has no such element";

    public FormEncoding Encoding { get; init; }

    /// <summary>The form's <c>accept-charset</c>.</summary>
    public string? Charsets { get; init; }
}

/// <summary>How a request carries the entries of a form. All but the first are sent with POST.</summary>
public enum FormEncoding : byte { Query, UrlEncoded, Multipart, PlainText }

public enum FieldKind : byte
{
    Text,
    Hidden,

    /// <summary>A checkbox or a radio button.</summary>
    Box,
    Upload,
}

/// <param name="Value">Of an upload, the name of a file of the job; empty if none was chosen.</param>
public sealed record FormEntry(string Name, string Value, FieldKind Kind = FieldKind.Text)
{
    /// <summary>False for a field that only keeps its place, such as a box that is not ticked.</summary>
    public bool IsSent { get; init; } = true;

    /// <summary>Null unless the job gives it.</summary>
    public string? ContentType { get; init; }

    public bool IsUpload => Kind == FieldKind.Upload;
}
