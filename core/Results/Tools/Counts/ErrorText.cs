using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Tools.Counts;

/// <summary>Shortens the errors of tools to what is the same for many requests.</summary>
public static class ErrorText
{
    /// <summary>The part after the last colon: what comes before it are URLs and addresses.</summary>
    public static string Short(string error)
    {
        var at = error.LastIndexOf(": ", StringComparison.Ordinal);
        return at < 0 ? error.Trim() : error[(at + 2)..].Trim();
    }

    /// <summary>The beginning of a message, with spaces for line breaks and other control
    /// characters.</summary>
    public static string OneLine(string message, int lengthMax)
    {
        var text = ClippedText.Of(message.Trim(), lengthMax);
        return text.Any(char.IsControl)
            ? string.Concat(text.Select(letter => char.IsControl(letter) ? ' ' : letter)).Trim()
            : text;
    }

    public static bool IsTimeout(string error) =>
        error.Contains("timeout", StringComparison.OrdinalIgnoreCase)
        || error.Contains("timedout", StringComparison.OrdinalIgnoreCase);
}
