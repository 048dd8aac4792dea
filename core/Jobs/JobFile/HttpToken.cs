namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Checks HTTP methods and header names (RFC 9110, 5.6.2).</summary>
public static class HttpToken
{
    /// <summary>Allowed besides letters and digits.</summary>
    public const string Marks = "!#$%&'*+-.^_`|~";

    public static bool Is(string text) =>
        text.Length > 0
        && text.All(c => char.IsAsciiLetterOrDigit(c) || Marks.Contains(c, StringComparison.Ordinal));
}
