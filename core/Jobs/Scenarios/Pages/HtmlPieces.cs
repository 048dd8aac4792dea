using System.Text;

namespace Hyperscale.Det.Jobs.Scenarios.Pages;

/// <summary>Tells a page from a piece of HTML that a script puts into one.</summary>
public static class HtmlPieces
{
    // A comment or a warning of the server may come first.
    private const int StartLength = 1024;

    public static bool IsWhole(ReadOnlySpan<byte> body)
    {
        var start = Encoding.Latin1.GetString(body[..Math.Min(body.Length, StartLength)]);
        return start.Contains("<!doctype", StringComparison.OrdinalIgnoreCase)
            || start.Contains("<html", StringComparison.OrdinalIgnoreCase);
    }
}
