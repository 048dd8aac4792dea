using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Jobs.Scenarios.Pages;

/// <summary>Tells a page from a piece of HTML that a script puts into one.</summary>
public static class HtmlPieces
{
    // A comment or a warning of the server may come first.
    private const int StartLength = 1024;

    /// <summary>The page that a response's assets belong to. For a piece, that is the open one.</summary>
    /// <param name="url">Of the response.</param>
    public static PageUrl FindPage(PageUrl? open, PageUrl url, bool isOfScript, ReadOnlySpan<byte> body) =>
        isOfScript && open is not null && open.HasServerOf(url) && !IsWhole(body) ? open : url;

    public static bool IsWhole(ReadOnlySpan<byte> body)
    {
        var start = Encoding.Latin1.GetString(body[..Math.Min(body.Length, StartLength)]);
        return start.Contains("<!doctype", StringComparison.OrdinalIgnoreCase)
            || start.Contains("<html", StringComparison.OrdinalIgnoreCase);
    }
}
